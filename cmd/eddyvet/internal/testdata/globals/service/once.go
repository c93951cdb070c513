package service

import (
	"sync"

	"eddy/actor/node"
)

var (
	squares             map[int]int
	firstID             string
	squaresOnce, idOnce sync.Once
)

func fillsTables(n *node.Node) error {
	squaresOnce.Do(func() { squares = map[int]int{2: 4} })
	idOnce.Do(func() { firstID = n.ID() }) // want `package-level variable service.firstID is modified`
	return nil
}

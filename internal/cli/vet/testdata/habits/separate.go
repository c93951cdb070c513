//go:build !sharing

package main

import "sync"

// Nodes may share a table that is filled only once.
var (
	squares     map[int]int
	squaresOnce sync.Once
)

func (c config) shared(known, _ []int) []int {
	squaresOnce.Do(func() { squares = map[int]int{2: 4} })
	return known[:len(known)+squares[2]-4]
}

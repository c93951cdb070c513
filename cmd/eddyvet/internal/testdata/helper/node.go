package helper

import (
	"fmt"

	"eddy/actor"
	"eddy/actor/node"
)

func StartPolling() { go pause() }

type Printer struct{ count int }

func (p *Printer) Receive(*actor.Context[any], any) {
	p.count++
	fmt.Println(p.count)
}

type Server struct{ node *node.Node }

func (s *Server) Serve(n *node.Node) error {
	s.node = n
	return nil
}

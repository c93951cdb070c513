package main

import (
	"io"
	"strconv"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node"
)

// supervisor is the mistake of a node that is built on Eddy: an actor panics until its supervisor terminates the node.
const supervisor = "supervisor"

type (
	text struct {
		Echo string `json:"echo"`
	}
	request struct{ node.Request[text, text] }
)

// supervised returns an echo service that makes that mistake after it has replied to the request with the given number.
func supervised(fatal string) node.Service {
	return func(n *node.Node) error {
		fragile := actor.Spawn(n, "fragile", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { panic("out of order") })
		})
		node.Route[request](n, "echo", actor.Spawn(n, "echo", func(*actor.Context[request]) actor.Actor[request] {
			number := 0
			return actor.Func[request](func(_ *actor.Context[request], r request) {
				r.Reply(r.Body)
				if number++; n.ID() == "n1" && strconv.Itoa(number) == fatal {
					for i := range 4 {
						fragile.Send(i)
					}
				}
			})
		}))
		return nil
	}
}

func serveSupervised(fatal string, stdin io.Reader, stdout, stderr io.Writer) int {
	log, closeLog := node.NewLog(stderr, zap.WarnLevel)
	defer closeLog()
	if node.Run(supervised(fatal), node.Options{In: stdin, Out: stdout, Log: log}) != nil {
		return 1
	}
	return 0
}

package generic // want package:"has a node"

import (
	"encoding/json/v2"
	"fmt"
	"io"
	"log"
	"os"

	"eddy/actor"
	"eddy/actor/node"
)

type set struct{}

func (*set) show[T any](v T)   { fmt.Println(v) }                      // want `fmt.Println writes to standard output`
func (*set) dump[T any](v T)   { _ = json.MarshalWrite(os.Stdout, v) } // want `os.Stdout is used`
func (*set) unused[T any](v T) { fmt.Println(v) }

func serve(n *node.Node, owner actor.Ref[actor.Method[set]]) {
	node.Accept(n, "show", owner, (*set).show[int])
	new(set).dump(1)
}

type output struct{ to io.Writer }

type config struct{ output }

func (c config) logger[T any]() *log.Logger { return log.New(c.to, "", 0) }

func setUp() {
	config{to: os.Stdout}.logger[int]() // want `standard output`
}

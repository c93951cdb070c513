// Command shared has Eddy's commands for an echo node that writes a package-level variable. Eddy checks the source only
// of other modules, so the test copies this file into one.
package main

import (
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/cli"
	"eddy/cli/service"
	"eddy/workload/echo"
)

var last map[string]any

func serve(n *node.Node) error {
	task.Handle(n, "echo", func(_ *task.Task, body map[string]any) (map[string]any, error) {
		last = body
		return last, nil
	})
	return nil
}

func main() {
	cli.Main(service.Service{Workload: echo.New(), Short: "Shares a variable", Flags: service.Fixed(serve)})
}

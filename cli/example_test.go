package cli_test

import (
	"fmt"

	"eddy/cli"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/echo"
	workload "eddy/workload/echo"
)

// This is a complete program. It offers serve, test, sim, bench, trace, check and glomers for these two services.
func ExampleMain() {
	own := service.Service{Workload: workload.New(), Short: "Answers with what it is sent", Flags: service.Fixed(echo.Service)}
	cli.Main(own, builtin.Broadcast())
}

// Run is like Main, but does not exit. It takes the arguments and returns the exit status, which is 2 if the command
// could not run.
func ExampleRun() {
	fmt.Println(cli.Run([]string{"sim", "echo", "--node-count", "0"}, builtin.Echo()))
	// Output: 2
}

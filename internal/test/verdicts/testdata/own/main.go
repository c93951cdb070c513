// Command own has Eddy's commands for the nodes of package mistakes, which it simulates in its own process.
// The mistake is in $MISTAKE, because the command glomers passes no flags to such nodes.
package main

import (
	"os"

	"eddy/cli"
	"eddy/cli/service"
	"eddy/internal/test/verdicts/testdata/mistakes"
	"eddy/workload"
	"eddy/workload/broadcast"
	"eddy/workload/counter"
	"eddy/workload/echo"
	"eddy/workload/rwregister"
)

func main() {
	flags := service.Fixed(mistakes.Service(os.Getenv("MISTAKE")))
	var services []service.Service
	for _, w := range []workload.Workload{echo.New(), broadcast.New(), counter.G(), rwregister.New()} {
		services = append(services, service.Service{Workload: w, Short: "Makes a mistake", Flags: flags})
	}
	cli.Main(services...)
}

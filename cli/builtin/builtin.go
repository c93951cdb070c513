// Package builtin describes Eddy's own services to package [eddy/cli]. [Services] returns all of them, and functions
// such as [Broadcast] and [Kafka] return one each. A description includes the service's workload, its flags, and the
// best flags for the official challenges.
package builtin

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	"eddy/cli/service"
	"eddy/echo"
	"eddy/internal/base/textfile"
	workloads "eddy/workload/builtin"
	workload "eddy/workload/echo"
)

// Services returns all built-in services, in the order in which eddy help lists them. They are followed by the
// workloads that have no service and only test other programs.
func Services() []service.Service {
	all := []service.Service{
		Echo(), UniqueIDs(), Broadcast(), GSet(), GCounter(), PNCounter(), Kafka(), TxnRWRegister(), LinKV(),
		TxnListAppend(), Lock(),
	}
	for i := range all {
		all[i].Builtin = true
	}

	for _, w := range workloads.Workloads() {
		if !slices.ContainsFunc(all, func(s service.Service) bool { return s.Workload.Name == w.Name }) {
			all = append(all, service.Service{Workload: w, Short: "Tests other programs, given with --bin"})
		}
	}
	return all
}

//go:embed help
var helpPages embed.FS

// help returns the page that explains the strategies of a service.
func help(page string) string {
	return strings.TrimSpace(textfile.Embedded(helpPages, "help/"+page+".txt"))
}

// helpWithStrategies is like help, and replaces the line {strategies} with the table of a configuration.
func helpWithStrategies(page string, c configuration) string {
	const columns = 80
	table := c.Settings().Strategies()
	width := 0
	for _, s := range table {
		width = max(width, len(s.Name))
	}

	var lines []string
	for _, s := range table {
		line := fmt.Sprintf("  %-*s ", width, s.Name)
		indent := strings.Repeat(" ", len(line))
		for word := range strings.FieldsSeq(s.Summary) {
			if len(line)+len(" ")+len(word) > columns {
				lines = append(lines, line)
				line = indent
			}
			line += " " + word
		}
		lines = append(lines, line)
	}
	return strings.Replace(help(page), "{strategies}", strings.Join(lines, "\n"), 1)
}

// Echo returns the echo service.
func Echo() service.Service {
	return service.Service{
		Workload: workload.New(),
		Short:    "Replies with the value that it receives",
		Flags:    service.Fixed(echo.Service),
	}
}

package guest

import (
	"fmt"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/logformat/crash"
	"eddy/workload/checker"
)

var aboutTheClock = lazy.Regexp(`(?i)clock|epoch|timestamp`)

// clockWarnings returns a warning if a node has exited with a complaint about its clock, although no skew applied to
// it. The simulator's clock starts in the past, so a correct program may find that its own epoch has not yet begun.
func (c *Cluster) clockWarnings(problems []checker.Problem) []string {
	for _, p := range problems {
		g := c.guests[p.Node]
		exitedWithoutSkew := p.Kind == checker.Exit && g != nil && g.ahead == 0
		if exitedWithoutSkew && aboutTheClock().MatchString(crash.Reason(p.Stderr)) {
			return []string{fmt.Sprintf("The exit of %s may be due to the simulator, "+
				"whose clock starts at 2025-01-01 00:00 UTC. "+
				"If the program has a later date, such as an epoch for IDs, set the clocks ten years ahead with "+
				"--actions '0s skew %s 87600h', or use eddy test.", p.Node, strings.Join(c.ids, ","))}
		}
	}
	return nil
}

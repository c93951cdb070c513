//go:build check

package durability

import (
	"flag"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/base/setting"
	"eddy/internal/test/strategies"
)

// rowOf returns the row that tests what a strategy claims.
func rowOf(s strategies.Row) row {
	r := row{s.Workload, s.Flag(), memory}
	if s.Durable {
		r.traits |= disk
	}
	if s.IsRaft() {
		r.traits |= heartbeats | raft
	}
	switch {
	case s.Claims(setting.NodeLoss):
	case s.Claims(setting.LeafLoss):
		r.traits |= needsHub
	default:
		r.traits |= needsAll
	}
	return r
}

// claimedRows returns a row for each strategy that claims to keep the contract.
func claimedRows() (rows []row) {
	for _, s := range strategies.Surviving(setting.DiskLoss) {
		rows = append(rows, rowOf(s))
	}
	return rows
}

func buildRow(t *testing.T, r row) node.Service {
	all := builtin.Services()
	return r.build(t, all[slices.IndexFunc(all, func(s service.Service) bool { return s.Workload.Name == r.service })])
}

// checkRestart kills all nodes twice: after the writes have spread, and immediately after a write. Then it kills one.
func checkRestart(t *testing.T, r row, built node.Service, nodes int) {
	c := &cluster{Cluster: nodetest.New(t, 1, built, nodes), t: t, row: r, model: newModel(r.service)}
	c.Run(time.Millisecond)
	c.writeEverywhere()
	for range 2 {
		c.restartAll()
		c.settle()
		c.verify("after a restart of all nodes")
		c.write("n0")
	}
	// A node that cannot store a peer's write must get it again.
	last := c.IDs[nodes-1]
	c.settle()
	c.Disks[last].Faults.Full = true
	c.write("n0")
	c.settle()
	c.Disks[last].Faults.Full = false
	c.Restart(last)
	c.settle()
	c.verify("after the restart of a node whose disk was full")
}

// A strategy can make these claims without keeping the whole contract.
func TestClaims(t *testing.T) {
	for _, s := range strategies.All() {
		r := rowOf(s)
		t.Run(s.Workload+"/"+s.Name, func(t *testing.T) {
			if s.Durable {
				withData := r.variants()[1]
				checkRestart(t, withData, buildRow(t, withData), s.Nodes(3))
			}
			if s.Claims(setting.LeafLoss) {
				lostNode.run(t, r.variants()[0], buildRow(t, r))
			}
		})
	}
}

var falseClaim = flag.String("false-claim", "", "the case of TestFalseClaimsFail to run in this process")

func TestFalseClaimsFail(t *testing.T) {
	batch := row{"broadcast", "--strategy batch", memory}
	claims := map[string]func(){
		"data is accepted but nothing is stored": func() { checkRestart(t, batch, buildRow(t, batch), 3) },
		"a star survives the loss of its hub":    func() { lostNode.run(t, batch, buildRow(t, batch)) },
	}
	if *falseClaim != "" {
		claims[*falseClaim]()
		return
	}
	for name := range claims {
		out, err := exec.Command(os.Args[0], "-test.run=^TestFalseClaimsFail$", "-false-claim", name).CombinedOutput()
		if err == nil || !strings.Contains(string(out), ": after ") {
			t.Errorf("%s: got %v, want a failed verification:\n%s", name, err, out)
		}
	}
}

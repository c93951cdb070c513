package gossip

import "testing"

func TestEveryTopologyHasADiameter(t *testing.T) {
	for _, r := range topologyTable {
		if r.diameter == nil {
			t.Errorf("the row of %s has no diameter, want one for the advice on --recovery", r.name)
		}
	}
}

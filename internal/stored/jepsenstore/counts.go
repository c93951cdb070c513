package jepsenstore

import (
	"eddy/workload/checker"
	"eddy/workload/history"
)

// messageCounts counts the events of a journal as Maelstrom's checker does, for a run that has no results.
type messageCounts struct{ all, clients, servers checker.NetFigures }

func (c *messageCounts) add(e *journalEvent) {
	class := &c.servers
	if e.involvesClient() {
		class = &c.clients
	}

	for _, metrics := range []*checker.NetFigures{&c.all, class} {
		if e.received {
			metrics.RecvCount++
		} else {
			metrics.SendCount++
			metrics.MsgCount++
		}
	}
}

// results relates the counts to the operations of h. It returns nil if the journal was empty or missing.
func (c *messageCounts) results(h history.History) *checker.Net {
	if c.all.SendCount == 0 {
		return nil
	}

	ops := 0
	for i := range h {
		if h[i].Type == history.Invoke && h[i].Process != history.Nemesis {
			ops++
		}
	}

	net := &checker.Net{All: c.all, Clients: c.clients, Servers: c.servers, Valid: checker.Valid}
	if ops > 0 {
		for _, metrics := range []*checker.NetFigures{&net.All, &net.Servers} {
			metrics.MsgsPerOp = new(float32(float64(metrics.MsgCount) / float64(ops)))
		}
	}
	return net
}

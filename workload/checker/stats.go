package checker

import (
	"fmt"
	"slices"
	"strconv"

	"eddy/workload/history"
)

// Stats counts the outcomes of the clients' operations, in total and by operation name.
type Stats struct {
	Counts
	ByF map[string]Counts `json:"by-f"`
}

// Counts counts completed operations by outcome. Valid reports whether any of them succeeded.
type Counts struct {
	Valid     Verdict `json:"valid?"`
	Count     int     `json:"count"`
	OKCount   int     `json:"ok-count"`
	FailCount int     `json:"fail-count"`
	InfoCount int     `json:"info-count"`
}

func (c *Counts) add(t history.Type) {
	c.Count++
	switch t {
	case history.OK:
		c.OKCount++
	case history.Fail:
		c.FailCount++
	case history.Info:
		c.InfoCount++
	}
}

// CheckStats counts the operations of a history. As in Maelstrom, at least one operation of each kind must succeed,
// except for the kinds listed in mayFail.
func CheckStats(h history.History, mayFail []string) Stats {
	s := Stats{ByF: map[string]Counts{}}
	for _, op := range h {
		if op.Process == history.Nemesis || op.Type == history.Invoke {
			continue
		}
		s.add(op.Type)
		counts := s.ByF[op.F]
		counts.add(op.Type)
		s.ByF[op.F] = counts
	}

	s.Valid = Valid
	for f, counts := range s.ByF {
		counts.Valid = VerdictOf(counts.OKCount > 0)
		s.ByF[f] = counts
		if !slices.Contains(mayFail, f) {
			s.Valid = Merge(s.Valid, counts.Valid)
		}
	}
	return s
}

// AvailabilityGoal specifies the fraction of operations that must succeed. The zero value requires nothing.
type AvailabilityGoal struct {
	Total   bool    // all operations must succeed
	AtLeast float64 // minimum fraction that must succeed, from 0 to 1
}

// ParseAvailability parses the value of Maelstrom's --availability flag: "total", a number from 0 to 1, or "".
func ParseAvailability(text string) (AvailabilityGoal, error) {
	switch text {
	case "":
		return AvailabilityGoal{}, nil
	case "total":
		return AvailabilityGoal{Total: true}, nil
	}

	fraction, err := strconv.ParseFloat(text, 64)
	if err != nil || !(fraction >= 0 && fraction <= 1) {
		return AvailabilityGoal{}, fmt.Errorf("invalid availability %q: expected total or a number from 0 to 1", text)
	}
	return AvailabilityGoal{AtLeast: fraction}, nil
}

// Availability is the fraction of invocations that succeeded. It uses single precision, as Maelstrom does, so that
// comparing it with a goal gives the same result.
type Availability struct {
	Valid      Verdict `json:"valid?"`
	OKFraction float32 `json:"ok-fraction"`
}

func checkAvailability(h history.History, goal AvailabilityGoal) Availability {
	var oks, invocations int
	for _, op := range h {
		switch op.Type {
		case history.OK:
			oks++
		case history.Invoke:
			invocations++
		}
	}

	a := Availability{Valid: Valid, OKFraction: 1}
	if invocations > 0 {
		a.OKFraction = float32(float64(oks) / float64(invocations))
	}
	if goal.Total {
		a.Valid = VerdictOf(a.OKFraction == 1)
	} else {
		a.Valid = VerdictOf(goal.AtLeast <= float64(a.OKFraction))
	}
	return a
}

// NetStats counts the messages of a run.
type NetStats struct {
	All     NetCounts // every message
	Clients NetCounts // messages to or from a client
	Servers NetCounts // messages between nodes, including Maelstrom's services
	Packets int       // data packets on connections that the nodes opened themselves
	// ServerBytes is the total length of the JSON bodies of the messages in Servers, or 0 if it is unknown.
	ServerBytes int64
}

// NetCounts counts messages. A lost message was sent but not received; a duplicated one was received twice.
type NetCounts struct {
	Sends    int
	Receives int
	Messages int // number of distinct messages
}

// Net holds the message counts in [Results].
type Net struct {
	All     NetFigures `json:"all"`
	Clients NetFigures `json:"clients"`
	Servers NetFigures `json:"servers"`
	Packets int        `json:"packets,omitempty"` // data packets on the nodes' own connections; see [NetStats]
	// ServerBytes is the total size of the messages between nodes (see [NetStats]), and ServerBytesPerOp is that size
	// divided by the number of invoked operations. Both are 0 if the size is unknown.
	ServerBytes      int64   `json:"server-bytes,omitempty"`
	ServerBytesPerOp float32 `json:"server-bytes-per-op,omitempty"`
	Valid            Verdict `json:"valid?"`
}

// NetFigures holds the counts for one class of messages in [Net]. MsgsPerOp is the number of distinct messages per
// invoked operation, in single precision as in Maelstrom. It is nil if there were no operations, and for client
// messages.
type NetFigures struct {
	SendCount int      `json:"send-count"`
	RecvCount int      `json:"recv-count"`
	MsgCount  int      `json:"msg-count"`
	MsgsPerOp *float32 `json:"msgs-per-op,omitempty"`
}

func checkNet(h history.History, stats *NetStats) *Net {
	if stats == nil {
		return nil
	}

	ops := 0
	for _, op := range h {
		if op.Type == history.Invoke && op.Process != history.Nemesis {
			ops++
		}
	}

	net := &Net{
		All:         metricsOf(stats.All).perOp(ops),
		Clients:     metricsOf(stats.Clients),
		Servers:     metricsOf(stats.Servers).perOp(ops),
		Packets:     stats.Packets,
		ServerBytes: stats.ServerBytes,
		Valid:       Valid,
	}
	if ops > 0 {
		net.ServerBytesPerOp = float32(float64(stats.ServerBytes) / float64(ops))
	}
	return net
}

func metricsOf(c NetCounts) NetFigures {
	return NetFigures{SendCount: c.Sends, RecvCount: c.Receives, MsgCount: c.Messages}
}

func (f NetFigures) perOp(ops int) NetFigures {
	if ops > 0 {
		ratio := float32(float64(f.MsgCount) / float64(ops))
		f.MsgsPerOp = &ratio
	}
	return f
}

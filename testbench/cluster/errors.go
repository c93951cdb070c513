package cluster

import (
	"fmt"
	"strconv"
	"time"

	"eddy/internal/text/jsontext"
	"eddy/workload"
)

// errorCounts counts the error replies to clients by error code, in order of
// first occurrence.
type errorCounts []*errorCount

type errorCount struct {
	code    string
	name    string
	text    string // text of the first reply with this code
	count   int
	byNode  map[string]int
	nodes   []string // nodes that sent this code, in order of first occurrence
	firstAt time.Duration
}

// errorCodesMax bounds how many different codes are counted.
const errorCodesMax = 32

// count records an error reply that node n sent to a client.
func (all *errorCounts) count(n *Node, r workload.Reply, now time.Duration) {
	e := workload.ParseError(r)
	code := jsontext.Abbreviate(e.Code, 20)
	var known *errorCount
	for _, each := range *all {
		if each.code == code {
			known = each
		}
	}
	if known == nil {
		if len(*all) == errorCodesMax {
			return
		}
		known = &errorCount{code: code, name: e.Name(), text: jsontext.Abbreviate(e.Text, 80),
			byNode: make(map[string]int), firstAt: now}
		*all = append(*all, known)
	}
	known.count++
	if known.byNode[n.ID]++; known.byNode[n.ID] == 1 {
		known.nodes = append(known.nodes, n.ID)
	}
}

// Rows returns one line for each error code, with its count, the nodes that
// sent it, and the text of its first reply.
func (all errorCounts) Rows() []string {
	var rows []string
	for _, e := range all {
		code := "an error without a code"
		if e.code != "" {
			code = fmt.Sprintf("error %s (%s)", e.code, e.name)
		}
		times := "once"
		if e.count > 1 {
			times = fmt.Sprintf("%d times", e.count)
		}
		from := fmt.Sprintf("%d nodes", len(e.nodes))
		if len(e.nodes) <= 3 {
			from = ""
			for i, node := range e.nodes {
				if i > 0 {
					from += ", "
				}
				from += node
				if len(e.nodes) > 1 {
					from += " " + strconv.Itoa(e.byNode[node])
				}
			}
		}
		row := fmt.Sprintf("%s %s from %s, first at %.3f s", code, times, from, e.firstAt.Seconds())
		if e.text != "" {
			row += ": " + e.text
		}
		rows = append(rows, row)
	}
	return rows
}

// Commonest returns the row of the most frequent error, the name of its code, and its count. The count is 0 if there
// were no errors.
func (all errorCounts) Commonest() (row, name string, count int) {
	for i, e := range all {
		if e.count > count {
			row, name, count = all[i : i+1].Rows()[0], e.name, e.count
		}
	}
	return row, name, count
}

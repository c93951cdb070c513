package cluster

import (
	"fmt"
	"strconv"
	"time"

	"eddy/internal/base/jsontext"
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
		known = &errorCount{
			code:    code,
			name:    e.Name(),
			text:    jsontext.Abbreviate(e.Text, 80),
			byNode:  make(map[string]int),
			firstAt: now,
		}
		*all = append(*all, known)
	}

	known.count++
	known.byNode[n.ID]++
	if known.byNode[n.ID] == 1 {
		known.nodes = append(known.nodes, n.ID)
	}
}

// Rows returns one line for each error code, with its count, the nodes that
// sent it, and the text of its first reply.
func (all errorCounts) Rows() []string {
	var rows []string
	for _, e := range all {
		rows = append(rows, e.row())
	}
	return rows
}

// row returns the error's line in [errorCounts.Rows].
func (e *errorCount) row() string {
	code := "an error without a code"
	if e.code != "" {
		code = fmt.Sprintf("error %s (%s)", e.code, e.name)
	}
	times := "once"
	if e.count > 1 {
		times = fmt.Sprintf("%d times", e.count)
	}

	row := fmt.Sprintf("%s %s from %s, first at %.3f s", code, times, e.senders(), e.firstAt.Seconds())
	if e.text != "" {
		row += ": " + e.text
	}
	return row
}

// senders lists the nodes that sent the error, with their counts if there are several. Of more than three nodes, it
// gives only the number.
func (e *errorCount) senders() string {
	if len(e.nodes) > 3 {
		return fmt.Sprintf("%d nodes", len(e.nodes))
	}

	text := ""
	for i, node := range e.nodes {
		if i > 0 {
			text += ", "
		}
		text += node
		if len(e.nodes) > 1 {
			text += " " + strconv.Itoa(e.byNode[node])
		}
	}
	return text
}

// Commonest returns the row of the most frequent error, the name of its code, and its count. The count is 0 if there
// were no errors.
func (all errorCounts) Commonest() (row, name string, count int) {
	for _, e := range all {
		if e.count > count {
			row = e.row()
			name = e.name
			count = e.count
		}
	}
	return row, name, count
}

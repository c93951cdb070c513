package ranking

import "math"

// jsonChanges is the value of the key "against" in the output of [Sweep.WriteJSON].
type jsonChanges struct {
	File    string          `json:"file"`
	Summary []string        `json:"summary"`
	Notes   []string        `json:"notes,omitempty"`
	Rows    []jsonRowChange `json:"rows"`
}

// jsonRowChange is the comparison of one configuration.
type jsonRowChange struct {
	Configuration string                      `json:"configuration"`
	Metrics       map[string]jsonMetricChange `json:"metrics"` // by the column names of the CSV file
}

type jsonMetricChange struct {
	Before float64 `json:"before"`
	After  float64 `json:"after"`
	Change string  `json:"change"` // the mark that the table has
}

// jsonChanges returns the comparison with [Sweep.Earlier], or nil if there is none.
func (s Sweep) jsonChanges() *jsonChanges {
	if s.Earlier == nil {
		return nil
	}

	c := s.changesSince(s.Earlier.Sweep, math.MaxInt)
	all := &jsonChanges{File: s.Earlier.Name, Summary: c.summary, Notes: c.notes, Rows: []jsonRowChange{}}
	for n, rows := range c.rows {
		row := jsonRowChange{Configuration: s.label(rows[1]), Metrics: make(map[string]jsonMetricChange)}
		for _, m := range c.revisions {
			if m.marks[n] != "" {
				change := jsonMetricChange{rows[0].mean(m.metric), rows[1].mean(m.metric), m.marks[n]}
				row.Metrics[about[m.metric].column] = change
			}
		}
		all.Rows = append(all.Rows, row)
	}
	return all
}

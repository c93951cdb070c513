package picture

// This file defines the list of warnings and errors on the page of a run. Package drawing fills it, this
// package embeds it, and picture/page/src/logs.ts reads it.

// LogList holds a selection of the warnings and errors in a run's logs.
type LogList struct {
	Title string    `json:"title"` // the number of errors and warnings, including those that are not listed
	Kinds []LogKind `json:"kinds"` // by descending level, and then by the time of the first line
	Notes []string  `json:"notes"` // sentences about omitted lines and inferred times
}

// LogKind is a group of similar lines with the same level.
type LogKind struct {
	Level string    `json:"level"` // warn, error or fatal
	Count int       `json:"count"` // the number of such lines, of which Lines may hold fewer
	Lines []LogLine `json:"lines"` // ordered by time; never empty
}

// LogLine is a line of a node's log. Its texts are printable and of bounded length.
type LogLine struct {
	At       *int64 `json:"at"` // in µs since the start of the run; nil if it is unknown
	Inferred bool   `json:"inferred"`
	Node     string `json:"node"`
	Actor    string `json:"actor"` // empty if it is unknown
	Text     string `json:"text"`
}

package picture

import (
	"math"
	"strconv"
)

// This file defines the charts of state over time with which the page of a run opens. Package series computes them,
// this package embeds them, and picture/page/src/charts.ts reads them. Times are in µs since the start of the run.

// ChartKind selects how a chart is drawn.
type ChartKind string

// These are the kinds of charts.
const (
	Amounts ChartKind = "amounts" // a filled row for each series, all on one scale
	Lines   ChartKind = "lines"   // a line for each series, in one frame
	Bands   ChartKind = "bands"   // a row of labelled spans for each series
)

// Chart shows one topic over time.
type Chart struct {
	Kind  ChartKind `json:"kind"`
	Title string    `json:"title"`
	Note  string    `json:"note"`  // what the chart shows, in a sentence or two
	Rows  []Row     `json:"rows"`  // there are none if the chart is only a note
	Brief int       `json:"brief"` // if not 0, only this number of rows is shown at first
	Marks []Span    `json:"marks"` // the recovery after each period of faults
}

// Row is the series of a node or a link. It has spans in a chart of bands, and otherwise points.
type Row struct {
	Name    string  `json:"name"`
	Node    string  `json:"node"`           // empty if the row belongs to the whole cluster
	Peer    string  `json:"peer"`           // set if the row belongs to a link
	Hits    []Span  `json:"hits,omitempty"` // the faults that hit a link, with their kinds as classes
	Samples bool    `json:"samples"`        // each value holds only at its time, and not until the next one
	At      []int64 `json:"at"`
	Values  []Value `json:"values"`
	Spans   []Span  `json:"spans"`
}

// Span is a labelled period. Spans of the same class have the same colour.
type Span struct {
	From  int64  `json:"from"`
	To    int64  `json:"to"`
	Text  string `json:"text"`
	Class string `json:"class"`
}

// Value is a number in a series.
type Value float64

// Unknown returns the value of a node that is down, or has not recorded a value since it restarted.
func Unknown() Value { return Value(math.NaN()) }

// Known reports whether v is a number.
func (v Value) Known() bool { return !math.IsNaN(float64(v)) }

// MarshalJSON encodes an unknown value as null.
func (v Value) MarshalJSON() ([]byte, error) {
	if !v.Known() {
		return []byte("null"), nil
	}
	return strconv.AppendFloat(nil, float64(v), 'g', -1, 64), nil
}

// Package sweep compares configurations. It runs each point of a parameter grid with several seeds, and compares the
// resulting metrics.
//
// It extracts the metrics of a run ([Sample]), estimates means with confidence intervals ([Estimate]), and writes the
// table, the CSV file and the chart for a sweep. The caller passes the function that executes a run.
package sweep

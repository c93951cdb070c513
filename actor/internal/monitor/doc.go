// Package monitor observes live actors without changing what they do. It owns the watchdog, and the hooks for metrics
// and for the labels of profiles. Of the runtime's packages, it imports only the kernel.
//
// Read the files in this order:
//
//  1. watchdog.go: reports of handlers that do not return.
//  2. monitor.go: the probe, through which the goroutine of the metrics sees whether an actor is in a handler.
//  3. meter.go and meter_types.go: what each actor counts.
//  4. metrics.go: the goroutine that collects those counts.
//  5. profile.go: the labels.
package monitor

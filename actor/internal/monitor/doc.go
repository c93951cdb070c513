// Package monitor observes live actors without changing what they do. It owns the metrics, the watchdog and the labels
// for profiles, each of which is a hook. Of the runtime's packages, it imports only the kernel.
//
// Read the files in this order:
//
//  1. monitor.go: the probe, through which another goroutine sees whether an actor is in a handler.
//  2. watchdog.go: reports of handlers that do not return.
//  3. meter.go and meter_types.go: what each actor counts.
//  4. metrics.go: the goroutine that collects those counts.
//  5. profile.go: the labels.
package monitor

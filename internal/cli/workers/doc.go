// Package workers runs sweeps and nodes on workers that are connected to a NATS server. It defines the flags of the
// coordinator and of the workers, the messages between them, and which jobs a worker accepts. Commands, paths and
// environment variables are never taken from the network.
//
// [Sweep] and [Nodes] are used by the process that runs the tests. [SweepWorker] and [Commands] are used by a worker.
package workers

// Package testbench runs a test: it sends client requests to a cluster, injects faults, records the history and checks
// it. [Options] configures a run, a [Runner] drives it, and [Check] turns it into an [Outcome].
//
// A [Runner] drives one run, from the first init to the final reads. It owns the cluster (package cluster), the
// faults (package nemesis) and the history. It is a state machine without goroutines, driven by the callbacks of a
// [Clock], and sees each node only as a [Node] that accepts lines. The same code therefore runs processes in real time
// (package realtime) and simulated nodes in virtual time (package sim), where the history is deterministic for a given
// seed.
//
//	runner, err := testbench.New(options, testbench.Environment{
//		Clock: clock, Rand: rng, Nodes: nodes, Recorder: recording, Ended: stop,
//	})
//	runner.Start()              // from now on, callbacks of the clock drive the run
//	runner.FromNode("n0", line) // for each line that a node prints
//	outcome := testbench.Check(options, runner.Run(), meta)
//
// A run has the phases of a Maelstrom test: init, topology, operations and faults until the time limit, the end of the
// faults, recovery, final reads. Operations, errors, processes and the history follow Maelstrom's rules. But Maelstrom
// has one schedule for --nemesis kill,pause, while Eddy has one for each, and so twice as many faults. Only Maelstrom
// also targets a random set of nodes.
//
// When the history is complete, Eddy retries the requests that are still failing. These retries begin after a second,
// and appear in traces, but not in the history or the metrics. What goes wrong from then on is only a finding. An exit
// or a protocol error within a second of the last operation still counts, and so does an earlier silence that outlasts
// the retries. A history does not show crashes or most protocol errors, so eddy check takes them from the other files
// of the run.
//
// The test runner, [Runner], advances through the phases (phases.go). Its parts, each in its own file, own the rest
// of the state:
//
//   - workers: what each worker's process is doing; threads: which worker is next
//   - entries: the history
//   - manual: the schedule of the actions from package action
//   - ordered: the steps of an ordered run
//   - traffic, rate: messages and operations per second
//   - progress, extension: the phases that Eddy adds after the history is complete
//
// # What programs may rely on
//
// A test of a user's node needs only the fields of [Options], which it sets through package simtest, and the results in
// an [Outcome]. The other names are exported for the engines and the command, and may change in any release.
// CONTRIBUTING.md lists the internal packages that make up the rest of the test bench.
//
// # Violations
//
// Protocol violations by nodes are reported and counted, but never stop a run. If the test bench itself is too slow,
// [Run] reports that.
//
// # Thresholds and corner cases
//
//   - Eddy's broadcast strategies ignore the test's --topology unless they get --topology given.
//   - A line ends with \n, \r\n or \r, and may have 64 MiB.
//   - A restarted node may be silent for three client timeouts instead of two. A run stops early if no node replies for
//     10 s or twice the client timeout, whichever is longer.
//   - The engine builtin reports a node that closes its stdout but keeps running; Maelstrom and the simulator notice
//     only its missing replies. In-process simulations miss prints to stdout, and os.Exit terminates them; eddy test
//     and eddy sim --bin report both.
//   - Maelstrom ignores a node's further output if it sends to one that has not started.
//   - MACHINE TOO BUSY means that one delay exceeded the client timeout, or that 1 % exceeded 500 ms (50 ms if a target
//     was missed). It does not change the exit status.
//   - For a single run, "What the actors did" also quotes each other kind of warning from Eddy's runtime once.
//   - Ctrl-C stops the nodes and prints a partial report without a verdict. go run ./cmd/eddy exits with status 1
//     instead of 2, because go run reports every failure as 1.
//   - go doc eddy/internal/nodekit/kvservice lists the weaknesses of Maelstrom's services.
//
// Nodes count as runaway if they send over 100 messages per operation, and over 500 per second and node while clients
// are idle (250 in total for workloads without recovery), or if the messages per operation grow fourfold. The check for
// progress counts errors 20 to 22 and undefined error codes as served. Runs with --p-loss, exhaustive searches and
// Maelstrom's own command line skip it.
//
// Partitions count as tested if they lost a message or, for nodes that send each other none, if clients were served on
// both sides. They must also cut links for a second in total, or for a tenth of --time-limit if that is less.
//
// # Progress and final reads
//
// A node gets time to recover from a fault. For one client timeout after the fault has ended, it need not reply to any
// request. After that, once it has served a request, it must reply to all later ones of that type. For the other types,
// it has until 10 s after the fault, or two client timeouts if that is longer. If a run ends during this recovery, a
// warning lists the requests that got no reply.
//
// If some kind of request is still failing on a node when the operations are complete, Eddy ends all faults and retries
// the last failed request. The node has 60 s to serve it in the simulator and 10 s as a process, or --recovery if that
// is longer.
//
// Maelstrom has neither these retries nor a recovery after transactions. An exit, a protocol error or a storm of
// messages in those phases is therefore a finding too.
//
// A final read that fails or times out misses nothing. The first line of the report says so if --recovery is too short
// for the settings of one of Eddy's own services, or if you have shortened it and a lost value was only late. If a node
// has exited or broken the protocol, the first line is about that, and the violations that Maelstrom overlooks are
// listed as findings.
//
// # Simulations that stop early
//
// A run of kafka or transactions can be invalid long before it ends. Eddy stops such a run once it has become
// expensive, counting the clients' messages too. With --stop-early, it also checks the history after 1,000 operations,
// and whenever their number has grown fivefold. eddy glomers always does that. A stopped run keeps its cause, but its
// metrics and anomalies cover only the part that ran, and it has no findings about the end of a run, such as nodes that
// disagree. A row of eddy glomers then has no metrics. A mistake that only the final reads show still needs the whole
// run.
//
// Traces do not count towards the limit on what simulated programs log, and neither do the logs of nodes that run in
// the simulator's own process; only --store-max bounds those.
//
// # What depends on real time
//
// The verdict and the findings of a simulation follow from its seed, with these exceptions:
//
//   - The whole run, and the findings about goroutines and runs that differ, if a node escapes the simulator. In the
//     simulator's process, it does so with the wall clock or its own goroutines; for --bin, see package
//     eddy/internal/engine/native.
//   - The finding of a long sleep. The simulator samples the handler's stack, and can miss a sleep on a machine that
//     delays it by half the sleep, or late in a handler that has run for 0.5 s.
//   - An unknown verdict, if a handler or a service is close to a limit of the watchdog, or a native program to 10 s of
//     CPU time without waiting, or to a minute in a system call.
//   - The warning that a native program was preempted, and its run, if code without pause points computes for 5 s of
//     CPU time.
//   - The findings of eddyvet, if its download times out. The report then says that the source was not checked.
//   - How far a failure is shrunk, which runs fit into bench --budget, and the heavier load that bench suggests, if the
//     search reaches its time limit. The verdict of each run stays the same.
//
// Progress lines and notices about speed also vary, and the name of a stored run is the time at which it began.
package testbench

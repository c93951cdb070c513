// Package ranking compares configurations. It runs each point of a parameter grid with several seeds, and compares the
// resulting metrics.
//
// It extracts the metrics of a run ([Sample]), estimates means with confidence intervals ([Estimate]), and writes the
// table, the CSV file and the chart for a sweep. The caller passes the function that executes a run.
//
// # Adding a metric
//
// The exported arrays keep their lengths, so a new metric belongs to [Extra]. Add its constant, its entries in the
// tables about (sample.go), wording (names.go) and benchUnits (benchstat.go), and its value in [MeasureExtra]. Goals,
// charts and files then have it. The terminal's table shows it only if the rows clearly differ in it, unless you also
// add it to the method usual (selection.go). Lower values are better, unless its entry in about sets rises.
//
// # Runs
//
// Clients take turns as in a challenge: if one still waits for a reply, the next free one takes its operation. So two
// rows can send the same operation to different nodes. Maelstrom ignores seeds, so its runs do not get the same
// operations. Processes run one cluster at a time, and bench alternates between the configurations, so that changes in
// the machine's speed affect all of them.
//
// In the simulator, a capacity search ends at 50,000 operations per second. With processes, the load generator shares
// the machine with the nodes. If it is the bottleneck, the throughput is marked as a lower bound, and the rows may get
// no ranks.
//
// If a user's service is linked into the command, its flags may be package-level variables. So the simulator finishes
// one row's runs before it starts a row with other flags for that service. Five seeds then use at most five cores, and
// after Ctrl-C, the last rows may have no runs. Rows that differ only in actor settings, test flags or --bin run in
// parallel, and so do those of Eddy's own services.
//
// # Settings
//
// The caller resolves what each row runs with, and stores it in [Row.Setup]. The table, the headline and the files take
// a row's settings from there: those that all rows share are stated once, and the others get a column even if no axis
// varies them. A row without a setup, as in a file of an earlier release, is described only by its axes.
//
// In CSV and JSON, node_settings, node_defaults (the minor ones) and test_settings hold what a row ran with, and
// run_command repeats its first run. recovery_needed is set if the nodes can need more than --recovery, and doubt if
// the headline begins with "Caution".
//
// # Values
//
// A row is represented by the arithmetic mean of its valid runs: in cells, ratios, charts, files and the bounds of a
// goal. A metric that is only a lower bound is marked, and never confirms that a row stays below a limit.
// --benchstat writes each run instead. It omits rows that a search has discarded, and benchstat shows medians without
// marks on lower bounds.
//
// The column "failed requests" counts timeouts and all errors, and does not affect the ranks. Neither it nor "not
// served" counts the crashes of kafka's clients. Requests are due at random, so "load served" can show 99 % without a
// failure. The CPU time per message divides by the messages that actors handled; that count omits the last 250 ms, so
// short runs overstate it.
//
// Bench, eddy top and the summary of a trace name a shard that is much busier than the others. They compare handler
// time, or the number of messages if handlers are quick. Bench and the summary add up a shard's load over the whole
// run, so they miss a busy key that moves between shards. Bench names the shard only for the best row that has one.
//
// # Conditions and choices
//
// An axis is a choice if a user can make it: a flag of the nodes, an actor setting, the program, or the test's topology.
// The interval of a ticker counts as a flag of the nodes, although --actor sets it.
// The other flags of the test are conditions, and so is a service time. Rows are ranked, compared and given a baseline
// only under equal conditions. If only conditions vary, there are no ranks, unless a goal asks for the best row.
//
// # Answers
//
// For each condition, the ranking gives the first of these answers that applies (answer.go). The headline puts it into
// words, and the chart and [Sweep.Next] use it too. If all rows are overloaded, the headline says that first: each has
// served 5 % less than the load, and has rejected messages or has an actor that was busy for 90 % of the time.
//
//  1. No row is acceptable: the first row has an invalid run, or no row that is as correct meets the bounds on average.
//     This answer also replaces a tie or a winner if the row to recommend misses a target of the challenge on average.
//     An overloaded row does not count if another serves the load.
//  2. No effect: all rows have the same results with every seed, or they differ only in mailboxes that never filled.
//  3. Too few runs: the first row has a range of ranks.
//  4. A tie: another row shares the first rank.
//  5. A winner.
//
// There is no answer if the measurements cannot be ranked at all, because the load generator was the bottleneck or the
// recovery was too short. The headline then gives that reason.
//
// Bench knows the time that Eddy's broadcast, sets, counters and register transactions need to recover. A challenge
// fixes the recovery, so there a row that needs more is simply invalid. A flag in a package-level variable that may
// leak between rows is a doubt too. Every file has the doubts.
//
// # Ranks
//
// A row is behind another if it is clearly worse by the first of these criteria in which the two clearly differ:
//
//  1. invalid runs and findings, and then whether it is overloaded while the other serves the load;
//  2. the bounds of the goal or the challenge, and then whether every run has met the challenge's targets. One run that
//     has missed them is enough, unless the rows' settings cannot have had an effect;
//  3. the requests served, of those that the load asked for, and then the objective of the goal;
//  4. the latencies and the staleness, and then throughput, rejected messages, CPU time, memory, messages and bytes.
//
// A difference is clear if it is significant and at least 5 %. In the objective of a chosen goal, 1 % is enough, and
// also in the requests served if the worse row has twice the failures. Any other difference orders nothing. But no
// later criterion decides against a row that is closer to the bounds, 25 % better in the objective or twice as good, or
// that serves 5 % more with half the failures. Among tied rows, the default comes first, and then the closest to the
// bounds.
//
// Two rows had different loads if one has fallen short of the rate and started 5 % fewer operations than the other.
// Their latencies then order them only through a bound, and no headline compares them. If the row with the lighter load
// also serves 5 % less, that needs no test, but the ranks stay a range unless the other row has served the load.
//
// An order is open, and the ranks are a range, if a criterion that comes earlier points the other way: by 5 % in the
// simulator, and by 25 % on processes, where some metric nearly always does by chance.
//
// Under each condition, only the 100 rows with the best means are compared and ranked (shortlist.go).
//
// # Margins
//
// A simulated row is narrow if its mean meets a bound on a latency or on staleness, but the mean or any run is less
// than 15 % below that bound. This changes no rank. If the first row is narrow, the headline also names the best row
// that is correct, meets every bound in every run, and is not narrow. A search keeps that row, but does not
// look for one.
//
// # Significance
//
// Significance comes from t tests on the logarithms of a metric, paired by seed and unpaired, which must agree with the
// means about the direction. Times, except a simulated objective, are also tested without the runs that are 60 % above
// their row's median. The objective has a level of 5 % for all pairs of rows, with Holm's correction, and the other
// metrics share half as much, or all of it if no objective applies. For real processes, the levels are halved, and each
// row needs four runs, because overflows come in bursts. If the actor settings of two rows cannot have had an effect,
// because their mailboxes never filled, no difference between them is significant.
//
// The simulator gives equal configurations equal results, so there two differences need no test: only one row has
// rejected messages, or the objective is 60 % higher with every seed.
//
// Rows share a rank only if the confidence intervals exclude a difference that matters. Otherwise they get a range.
//
// [Sweep.Against] applies the same tests, levels and thresholds to the earlier and the later row of each configuration.
// The unpaired test counts the runs whose seed only one side has. A first invalid run or finding needs no test.
//
// # Error rates
//
// This command measures the rule on seeded synthetic runs:
//
//	EDDY_CHECK=1 go test ./internal/bench/ranking -run 'Rule|TwoSamples' -v -trials 500
//
// With 2 to 8 runs, the default stays first among three equal settings in at least 95 % of the trials, also if single
// runs are up to ten times as slow. Four times the runs contradict a rank or a recommendation in at most 4 %. A twofold
// difference between processes is found in 94 % of the trials with 5 runs that vary by 15 %, and in 97 % with 15 runs
// that vary by 30 %. If one run in seven is slow, a twofold latency is found in half of the trials with 5 runs, and in
// over 80 % with 8. Two simulated runs find it in one trial out of six. The winner of a single seed may be false, so
// the headline always calls it uncertain. Of two benchmarks with the same distribution, the later one is called worse
// in at most 5 % of the trials. That assumes a machine whose speed does not change between them.
package ranking

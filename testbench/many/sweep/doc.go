// Package sweep compares configurations. It runs each point of a parameter grid with several seeds, and compares the
// resulting metrics.
//
// It extracts the metrics of a run ([Sample]), estimates means with confidence intervals ([Estimate]), and writes the
// table, the CSV file and the chart for a sweep. The caller passes the function that executes a run.
//
// # Adding a metric
//
// The exported arrays keep their lengths, so a new metric belongs to [Extra]. Add its constant, its entries in the
// tables about, wording and benchUnits, and its value in [MeasureExtra]. Goals, tables, charts and files then have it.
//
// # Values
//
// A row is represented by the arithmetic mean of its valid runs: in cells, ratios, charts, files and the bounds of a
// goal. A metric that is only a lower bound is marked, and never confirms that a row stays below a limit.
//
// # Ranks
//
// One ranking produces the order of the rows, their marks and the headline. It applies these criteria in order, and a
// tie passes to the next one:
//
//  1. fewer invalid runs, and no findings;
//  2. the bounds of the goal or the challenge;
//  3. fewer requests that were not served, unless the goal accounts for them itself, and then comes first;
//  4. the objective of the goal, which by default is the messages per operation and does not apply to rows that differ
//     only in actor settings;
//  5. the latencies and the staleness, beginning with the one in which the rows differ by the most milliseconds;
//  6. throughput, rejected messages, CPU time, memory, messages and bytes.
//
// A difference counts if it is at least 5 % and significant. Some differences are too important to pass over, and count
// without proof: twice as many requests that were not served, if that is at least 1 % more; in the simulator, twice the
// latency; and 25 % in the objective. If the user has chosen the goal, any 5 % and a significant 1 % count in it. If more
// seeds could change the order of two rows, they get a range of ranks. Among rows that tie, one that looks twice as good,
// or worse in nothing without more shards, comes first, and otherwise the default or the smaller setting. If actor
// settings cannot have had an effect, because no mailbox filled, all differences count as noise.
//
// Significance comes from paired t tests on the logarithms of a metric, which must agree with the means about the
// direction. The objective has a level of 5 % for all pairs of rows, with Holm's correction, and the other metrics share
// another. If the seeds vary by 3 %, five seeds detect a difference of 10 % in nine cases out of ten. For real processes,
// the level is 2.5 %, it also covers an unpaired test, and each row needs at least four runs, because overflows come in
// bursts. The simulator is deterministic, so there a row with rejected messages differs from a row with none without a
// test.
//
// # Headlines
//
// A headline quotes only cells of the table. It names the first row, the criterion that placed the next one, the first
// row's losses, and its largest cost: a metric without a bound in which it is twice as bad as another row, or
// significantly worse by at least 25 %.
//
// # Error rates
//
// This command measures the rule for actor settings on seeded synthetic runs of processes:
//
//	go test ./testbench/many/sweep -run Rule -v -trials 2000
//
// With 2 to 5 runs, equal settings get a winner in at most 3.1 % of the trials. A twofold difference is found in 94 %
// of the trials with 5 runs that vary by 15 %, in 98 % with 15 runs that vary by 30 %, and in 96 % with 25 runs of
// which a fifth are three times as high.
package sweep

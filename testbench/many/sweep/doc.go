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
// # Ranks
//
// Correctness comes first: a row with invalid runs ranks last, and a row with a finding ranks below every row without.
// Next, a row whose overloaded nodes rejected requests ranks below the others, unless the objective is throughput or a
// count of failures.
// Other ranks come from paired t tests on the logarithms of a metric, with Holm's correction, so at most one table in
// twenty contains a wrong rank. If the seeds vary by 3 %, five seeds detect a difference of 10 % in nine cases out of
// ten. Rows that are within 1 % of each other, or equal for every seed, share a rank. After a single seed, only rows
// that are far apart get separate ranks.
//
// # Actor settings
//
// Rows that differ only in the size or overflow policy of mailboxes, or in on-demand goroutines, send about the same
// messages. Unless the user has chosen a goal, they are ranked by these criteria, in this order: correctness, the bounds
// of a challenge, messages that mailboxes or overloaded nodes rejected or dropped, request latency, CPU time, memory,
// and then stable latency or staleness, throughput, messages per operation and failed requests.
//
// A metric is decisive if the rows differ by at least 5 %, and a paired t test on its logarithms is significant. All
// metrics and all pairs of rows share one significance level of 5 %. For real processes, the level is 2.5 %, it also
// covers an unpaired test, and each row needs at least four runs. The simulator is deterministic, so there a row with
// rejected messages ranks below a row with none without a test. In a tie, the default or the smaller setting comes
// first. If the settings cannot have had an effect, because no mailbox filled, all differences count as noise.
//
// # Headlines
//
// A headline quotes only typical values of valid rows, and the table gives their columns priority. It calls rows equal
// only if they are within 25 % of each other. It reports the winner's rejected messages, and its largest cost: a metric
// without a bound in which the winner is twice as bad as another row, or significantly worse by at least 25 %.
//
// # Error rates
//
// This command measures the rule for actor settings on seeded synthetic runs of processes:
//
//	go test ./testbench/many/sweep -run Rule -v -trials 2000
//
// With 2 to 5 runs, equal settings get a winner in at most 3.3 % of the trials. A twofold difference is found in 95 %
// of the trials with 5 runs that vary by 15 %, in 99 % with 15 runs that vary by 30 %, and in 97 % with 25 runs of
// which a fifth are three times as high. Processes need the stricter test because their overflows come in bursts.
package sweep

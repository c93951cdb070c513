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
// # Rules
//
// The rules that users see are in "eddy help ranking" (cli/help/topics/ranking.txt): the criteria and thresholds of the
// ranks, the five answers, the margins, the meaning of the values, and the keys of the files. Change that page together
// with the code. answer.go chooses the answer, which the headline, the chart and [Sweep.Next] all use, and shortlist.go
// limits the number of rows that are ranked.
//
// # Settings
//
// The caller resolves what each row runs with, and stores it in [Row.Setup]. The table, the headline and the files take
// a row's settings from there: those that all rows share are stated once, and the others get a column even if no axis
// varies them. A row without a setup, as in a file of an earlier release, is described only by its axes.
//
// An axis is a choice if a user can make it, and otherwise a condition, as docs/benchmarks.md defines them. The
// interval of a ticker counts as a flag of the nodes, although --actor sets it.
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

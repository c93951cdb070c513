// Command fidelity shows how well the simulator predicts a real run. It runs the nodes in nodes.go on several engines,
// and prints their results side by side as a Markdown table. Run it in the root of the repository, on an idle machine:
//
//	go build ./cmd/eddy && go run ./internal/perf/fidelity
//
// A cell has the means of the messages per operation, and of the median and the maximum stable latency in ms. For a
// workload without stable latencies, it has the median latency of a write instead. It names each verdict but valid.
//
// # Results
//
// These commands give the tables below. The second takes 15 minutes, and was run on two cores with Maelstrom 0.2.3.
//
//	go run ./internal/perf/fidelity -engines exact,simulated,wasm
//	go run ./internal/perf/fidelity -engines processes,maelstrom -runs 2
//
// The cells are means of three simulations, two runs of processes, and one run of Maelstrom. The column exact has
// --jitter 0, and simulated has the default timing of a challenge, which eddy bench uses too.
//
//	node                         exact            simulated            wasm
//	3d, ticker of 50 ms          5.94, 292/465    6.11, 410/592        6.11, 410/592
//	3d, ticker of 100 ms         4.6, 285/464     4.54, 508/697        4.54, 508/697
//	3d, ticker of 300 ms         1.75, 1067/1397  1.79, 1087/1509      1.79, 1087/1509
//	3d, 100 ms from topology     4.6, 285/464     4.73, 502/729        4.73, 502/729
//	5 nodes, retry after 200 ms  3.49, 27/178     122, 76/198          122, 76/198
//	3d, retry after 210 ms       23.4, 359/493    23.1, 354/500        23.5, 355/498
//	3d, Eddy's paced             0.901, 309/582   0.9, 312/584
//	3e, Eddy's batch, tree       3.49, 294/462    3.59, 456/687
//	3e, eddy new                 22.6, 86/219     22.8, 140/379        22.9, 140/375
//	5b, Eddy's cas               3, 0.00          2.96, 0.34
//	4, racy sum                  2.65, 0.00       2.67, 0.33, invalid  2.67, 0.33, invalid
//	5b, racy offset              10.2, 0.00       10.3, 0.55, invalid  10.4, 0.56, invalid
//	6c, dirty reads              5.6, 0.00        5.6, 0.48, invalid   5.6, 0.48, invalid
//
//	node                         processes            maelstrom
//	3d, ticker of 50 ms          6.47, 430/640        8.48, 438/649
//	3d, ticker of 100 ms         4.81, 540/824        4.89, 540/877
//	3d, ticker of 300 ms         1.93, 1092/1481      1.79, 895/1462
//	3d, 100 ms from topology     4.72, 650/992        5.42, 546/898
//	5 nodes, retry after 200 ms  45.1, 68/192         88.2, 53/189
//	3d, retry after 210 ms       25.4, 367/509        661, 778/20920, invalid
//	3d, Eddy's paced             0.957, 306/588       0.954, 316/592
//	3e, Eddy's batch, tree       3.82, 438/689        3.68, 451/650
//	3e, eddy new                 22.6, 134/356        21.6, 126/347
//	5b, Eddy's cas               2.99, 0.89           3.15, 4.64
//	4, racy sum                  2.67, 0.99, invalid  2.65, 2.78, invalid
//	5b, racy offset              10.3, 1.02, invalid  10.2, 13.58, invalid
//	6c, dirty reads              5.61, 0.89, invalid  5.03, 5.41, invalid
//
// Three constants in package eddy/internal/cluster/machine define that timing: the jitter, and the periods in which
// nodes start and get their topology. docs/performance.md draws the conclusions. In detail:
//
//   - A timeout of exactly one round trip always expires in the simulator, but only mostly on a machine.
//   - With a timeout just above that, a slow moment causes retries, which slow the machine further. The node with
//     210 ms collapsed in this way under Maelstrom, and sometimes does on the built-in engine. eddy glomers finds it
//     with a run on a slower network.
//   - Messages from and to clients take no time, and the others take less than under Maelstrom. So races are rarer: the
//     racy sum fails with about five of six seeds.
package main

// Package released tests compatibility with earlier releases: programs still run, clusters that mix both versions
// work, stored data can still be opened, no service has got worse, and other programs get the same results. It contains
// only tests.
//
// commits.txt lists the released commits. Stored data of all of them must open. Programs and clusters are tested
// against the last one only. The gate has the stored data, the programs and one cluster; the set wide has the other
// clusters and the comparison of the services.
//
// # Programs
//
// TestProgramsOfTheLastReleaseBuildAndRun copies the starters, the tutorial, the examples and the Example functions of
// the last release into a module that requires the working tree, and runs their short tests. It omits the Example
// functions of a package that users can no longer import. It first takes the step of docs/upgrade.md for a Go project,
// as does a test with a project from the last release's eddy new.
//
//	EDDY_CHECK=1 go test -tags check ./internal/test/released -run TestProgramsOfTheLastRelease -v
//
// # Comparing two programs
//
// TestNothingIsWorseThanInTheLastRelease draws settings for every service and strategy (settings_test.go): 1 to 25
// nodes, 1 to 300 clients per node, latencies and faults. It simulates each with both programs in the same world, and
// compares the verdict, the successes, the unanswered requests, the latencies and the messages per operation
// (metrics_test.go has the thresholds). A failure prints the command line of the setting.
//
//	export EDDY_CHECK=wide
//	go test -tags check ./internal/test/released -run Worse -runs 10     # 10 settings for each strategy
//	go test -tags check ./internal/test/released -run Worse/kafka,raft -runs 50 -v
//	go test -tags check ./internal/test/released -run Worse -old HEAD~3 -new /tmp/eddy  # commits or programs
//
// The settings are numbered from EDDY_SEED_OFFSET on. Add one that has found a regression to knownSettings. List a
// difference that is intended in accepted_test.go, with its reason.
//
// A difference counts only if it shows with the first seed and with six of eight seeds, so a rare failure goes
// unnoticed. Handlers take no time in these simulations; package overload tests the services past their capacity.
//
// # Comparing the results of other programs
//
// TestOtherProgramsGetTheSameResults runs the example nodes, the older version's starters and the faulty nodes of
// testdata/habits with both versions, under each kind of fault: in the simulator, natively and with --wasm, and as
// processes (others_test.go). The exit statuses and the verdicts must stay the same, and no key of results.json or of
// eddy trace --json may vanish, become null or change its type (behaviour_test.go). It needs Python, Node.js and Cargo,
// and takes a few minutes. TestRebuiltActorProgramsGetTheSameResults does the same for the starter on Eddy's actors,
// which takes much longer to build.
//
//	EDDY_CHECK=deep go test -tags check -timeout 1h ./internal/test/released -run TestOtherPrograms
//	EDDY_CHECK=deep go test -tags check -timeout 1h ./internal/test/released -run TestOtherPrograms/wasm/habits -v
//	EDDY_CHECK=deep go test -tags check -timeout 1h ./internal/test/released -run TestOtherPrograms -runs 13  # every fault for each
//
// The flags -old and -new apply too. List an intended change in accepted_test.go, with its reason. Unless both versions
// make the same run of a seed, a difference again has to show with six of eight seeds.
//
// # Making a release
//
// After a release, take these steps:
//
//  1. Add its commit to commits.txt in this directory.
//  2. Name it as the last release in docs/upgrade.md and docs/upgrade/older.md. Move the steps for stored data to the
//     latter, delete the others, and begin a new section in CHANGELOG.md.
//  3. Store its journals, runs and recordings with "go test -tags check ./internal/test/released -run Open/COMMIT
//     -record".
//  4. Build the archives with "task dist".
//
// Before the first publication, give the module the path of its repository with tools/rename. The command cmd/eddyvet
// is a module of its own, and a project from eddy new requires it at Eddy's version. So every release needs two tags,
// and its major version must be 0 or 1:
//
//	git tag v0.1.0
//	git tag cmd/eddyvet/v0.1.0
//	git push --atomic origin HEAD v0.1.0 cmd/eddyvet/v0.1.0
package released

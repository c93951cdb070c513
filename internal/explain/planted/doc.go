// Package planted contains only property-based tests of explanations.
//
// Small in-process nodes for every workload have planted mistakes and run under injected faults, some of which are
// harmless. The nodes write what really went wrong to a ledger. The test compares each claim with the ledger, and
// requires that the text names the claim's nodes. It does not use the check of package claim, which it tests.
// The requests, replies and totals that an explanation quotes are compared with the test's own record of the run.
//
// This command prints the number of true, silent and false explanations for each mistake:
//
//	EDDY_CHECK=deep go test -tags check -v -run TestNoExplanationIsFalse ./internal/explain/planted
package planted

package testbench

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"eddy/internal/cluster/nemesis"
	"eddy/internal/cluster/partitions"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// untested returns a sentence for each thing that the options ask for but that the run did not test. Without these
// warnings, the nodes would seem to have passed such a test.
func untested(o *Options, run *Run) []string {
	all := append(idleFaults(o, run),
		idleLoss(o, run), membersKept(run.History), blockedByKills(o, run), unsupported(run.History))
	if len(o.SkipOperations) > 0 {
		skipped := strings.Join(o.SkipOperations, " and ")
		all = append(all, "The run does not test "+skipped+", because of --skip-operations.")
	}
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

// idleFaults returns a warning for each fault of --nemesis that affected no node or no message.
func idleFaults(o *Options, run *Run) (warnings []string) {
	if len(o.Nemesis) == 0 || run.Err != nil || run.Interrupted {
		return nil
	}

	impact := run.Net.Harm
	hit := faultsThatHitNodes(run.History)
	messages := map[string]int64{
		nemesis.FaultLoss:      impact.LostOnTheWay,
		nemesis.FaultDuplicate: impact.Duplicated,
		nemesis.FaultReorder:   impact.HeldBack,
		nemesis.FaultLatency:   impact.Slowed,
	}

	for _, fault := range slices.Concat(nemesis.Known(), nemesis.Maintenance()) {
		affected, ofMessages := messages[fault]
		switch {
		case !o.hasFault(fault), affected > 0, hit[fault], slices.Contains(run.maintained, fault):
		case (ofMessages || fault == nemesis.FaultPartition) && run.Net.All.Sends == 0:
			// The engine does not count messages.
		case fault == nemesis.FaultPartition:
			warnings = append(warnings, untestedPartitions(o, run))
		case fault == nemesis.FaultLatency && o.Ordered():
			// In an ordered run, this fault only permits more orders.
		case ofMessages:
			warnings = append(warnings, idleFault(fault, "message"))
		case o.Ordered() || slices.Contains(nemesis.Maintenance(), fault):
			warnings = append(warnings, idleFault(fault, "node"))
		case fault == nemesis.FaultDisk:
			advice := " It needs nodes that have files; if they do, try --disk-targets one."
			warnings = append(warnings, idleFault(fault, "node")+advice)
		default:
			advice := " A minority of a small cluster can be empty; try --" + fault + "-targets one."
			warnings = append(warnings, idleFault(fault, "node")+advice)
		}
	}
	return warnings
}

// untestedPartitions returns a warning if the partitions of a run have not tested its nodes.
func untestedPartitions(o *Options, run *Run) string {
	r := partitions.Evidence{
		History: run.History,
		NodeOf:  o.NodeOf(),
		Talked:  run.talked,
		Lost:    run.Net.Harm.LostInPartition > 0,
	}
	if !o.Ordered() {
		r.TimeLimit = o.TimeLimit
	}
	return r.Untested()
}

func idleFault(fault, target string) string {
	return fmt.Sprintf("The run does not test --nemesis %s, which affected no %s.", fault, target)
}

// idleLoss returns a warning if --p-loss lost no message.
func idleLoss(o *Options, run *Run) string {
	if o.Loss == 0 || run.Net.Harm.LostOnTheWay > 0 || run.Err != nil || run.Interrupted {
		return ""
	}
	return "The run does not test --p-loss, which affected no message."
}

// faultsThatHitNodes returns the faults whose completions in h name at least one node. The history also shows an exit
// for maintenance as a kill, which does not count.
func faultsThatHitNodes(h history.History) map[string]bool {
	hit := make(map[string]bool)
	for i := range h {
		if h[i].Process != history.Nemesis {
			continue
		}
		if i > 0 && string(h[i-1].Value) == `"`+maintenanceCause+`"` {
			continue
		}

		var states map[string]json.RawMessage
		fault, _, begins := nemesis.Begins(h[i].F)
		if begins && json.Unmarshal(h[i].Value, &states) == nil && len(states) > 0 {
			hit[fault] = true
		}
	}
	return hit
}

// membersKept returns a warning if the nemesis tried to remove nodes from the cluster but never succeeded.
func membersKept(h history.History) string {
	replies := make(map[string]bool)
	tried := 0
	for _, op := range h {
		if op.Process != history.Nemesis {
			continue
		}

		var states map[string]string // Only the completion contains the nodes' states.
		fault, _, begins := nemesis.Begins(op.F)
		if !begins || fault != nemesis.FaultMembership || json.Unmarshal(op.Value, &states) != nil {
			continue
		}
		for _, state := range states {
			replies[state] = true
			tried++
		}
	}

	switch {
	case tried == 0 || replies["removed"]:
		return ""
	case len(replies) == 1 && replies[nemesis.NotSupported]:
		return "Nodes rejected every remove_member with error 10 (not-supported) and remained members, " +
			"so the run does not test --nemesis membership."
	}
	return fmt.Sprintf("No node confirmed a remove_member (0 of %d; replies: %s), "+
		"so the run may not have tested --nemesis membership.",
		tried, strings.Join(slices.Sorted(maps.Keys(replies)), ", "))
}

// blockedShareMax is the fraction of the time limit for which kills may block all clients before a warning is issued.
const blockedShareMax = 0.25

// blockedByKills returns a warning if all clients spent much of the run waiting for replies from killed nodes.
func blockedByKills(o *Options, run *Run) string {
	blocked := min(run.blockedByKills, o.TimeLimit)
	if blocked.Seconds() <= blockedShareMax*o.TimeLimit.Seconds() {
		return ""
	}
	return fmt.Sprintf("For %v of %v every client was waiting for a request to a killed node to time out, "+
		"so no operation could start. In the simulator, --kill-process fails such requests immediately.",
		report.Brief(blocked), o.TimeLimit)
}

// unsupported returns a warning that suggests --skip-operations if some operations always failed with error 10.
func unsupported(h history.History) string {
	supported := make(map[string]bool)
	for i := range h {
		if op := &h[i]; op.Process != history.Nemesis && op.Type != history.Invoke && !supported[op.F] {
			supported[op.F] = !strings.Contains(string(op.Error), nemesis.NotSupported)
		}
	}

	names := slices.DeleteFunc(slices.Sorted(maps.Keys(supported)), func(f string) bool { return supported[f] })
	if len(names) == 0 || len(names) == len(supported) {
		return ""
	}
	return fmt.Sprintf("Nodes rejected every %s with error 10 (not-supported), which Maelstrom counts as a failure. "+
		"To test the other operations, add --skip-operations %s.",
		strings.Join(names, " and "), strings.Join(names, ","))
}

// unluckyCas returns a warning if the run fails because each of a few cas operations expected the wrong value.
func unluckyCas(run *Run, results checker.Results) string {
	const few = 50 // With random values, this many all fail in only one run in 100,000.
	cas := results.Stats.ByF["cas"]
	if cas.OKCount > 0 || cas.Count > few || results.Workload == nil || results.Workload.Verdict() != checker.Valid {
		return ""
	}

	mismatches := 0
	for _, op := range run.History {
		if op.F != "cas" {
			continue
		}
		text := string(op.Error)
		if strings.Contains(text, "precondition-failed") || strings.Contains(text, "key-does-not-exist") {
			mismatches++
		}
	}
	if mismatches == 0 || mismatches < cas.Count {
		return ""
	}

	return fmt.Sprintf("Maelstrom requires a successful cas, but the clients guess its old value, and had only %s. "+
		"A correct node can fail such a short run: raise --time-limit or --rate.",
		report.Plural(cas.Count, "attempt", "attempts"))
}

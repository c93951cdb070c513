package play

import (
	"embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/textfile"
	"eddy/internal/cluster/action"
)

// This file contains the lessons of eddy play. Each lesson consists of a small cluster, a short explanation, and
// a task that the page checks.

// LessonsFor returns the lessons that use one of the given workloads.
func LessonsFor(workloads []string) []Lesson {
	isOther := func(l Lesson) bool { return !slices.Contains(workloads, l.Start.Scene.Workload) }
	return slices.DeleteFunc(AllLessons(), isOther)
}

// AllLessons returns all lessons in order.
func AllLessons() []Lesson {
	return []Lesson{lostValue(), healedPartition(), silentHub(), staleLeader(), blindWrite(), lostWrite()}
}

// scene returns the scene of a cluster that is small and slow enough to follow on screen.
func scene(workload, nodes, rate, latency, seconds string, args ...string) Scene {
	flags := map[string]string{"node-count": nodes, "rate": rate, "latency": latency, "time-limit": seconds}
	return Scene{Version: Version, Workload: workload, Args: args, Flags: flags}
}

//go:embed texts
var texts embed.FS

// lesson builds the lesson with the given ID. Its text file contains the title, the task, a blank line, and then the
// paragraphs of the explanation.
func lesson(id string, start Scene, seed uint64, met func(*Played) (bool, string)) Lesson {
	lines := strings.Split(strings.TrimSpace(textfile.Embedded(texts, "texts/"+id+".txt")), "\n")
	info := LessonInfo{
		ID:    id,
		Title: lines[0],
		Task:  lines[1],
		Text:  lines[3:],
		Start: Start{Scene: start, Seed: seed},
	}
	return Lesson{LessonInfo: info, Met: met}
}

func lostValue() Lesson {
	cluster := scene("broadcast", "5", "5", "100", "10", "--strategy", "flood", "--ack", "none", "--topology", "line")
	return lesson("lost-value", cluster, 1, func(p *Played) (bool, string) {
		switch {
		case p.Count(action.DoCut) == 0:
			return false, "Cut a link while values are in flight."
		case p.Count(action.DoCut) > 1 || p.Count(action.DoKill, action.DoDrop, action.DoLose, action.DoDeafen) > 0:
			return false, "Cut only one link, and use no other fault that loses messages."
		case p.Verdict.Valid != "false" || len(p.Verdict.Lost) == 0:
			return false, "No value has been lost yet: keep the link cut until a new value has to cross it."
		}
		return true, ""
	})
}

// cutFor is how long a link must stay cut in the healed-partition lesson.
const cutFor = 2 * time.Second

func healedPartition() Lesson {
	cluster := scene("broadcast", "5", "5", "100", "10", "--strategy", "flood", "--ack", "each", "--topology", "line")
	return lesson("healed-partition", cluster, 1, func(p *Played) (bool, string) {
		switch {
		case !lostInPartition(p.Film):
			return false, "No message has been lost in a partition yet: cut a link that values have to cross."
		case longestCut(p.Film) < cutFor:
			return false, fmt.Sprintf("Keep the link cut for %d seconds.", int(cutFor.Seconds()))
		case p.Count(action.DoHeal) == 0:
			return false, "Heal the link."
		case p.Verdict.Valid != "true":
			return false, "The run did not pass the check: heal all links before the run ends."
		}
		return true, ""
	})
}

func lostInPartition(f *Film) bool {
	i := int64(slices.Index(f.Lost, "partition"))
	return i >= 0 && slices.ContainsFunc(f.Messages, func(m MessageRow) bool { return m.Lost() == i })
}

// longestCut returns the longest time for which any link was cut.
func longestCut(f *Film) time.Duration {
	since := make(map[[2]int64]int64)
	var longest int64
	for _, c := range f.Cuts {
		link := [2]int64{c[1], c[2]}
		if c[3] == 1 {
			since[link] = c[0]
		} else {
			longest = max(longest, c[0]-since[link])
		}
	}
	return time.Duration(longest)
}

func silentHub() Lesson {
	const hub = "n0"
	cluster := scene("broadcast", "5", "5", "100", "15", "--strategy", "paced")
	return lesson("silent-hub", cluster, 1, func(p *Played) (bool, string) {
		if len(p.Actions) == 0 {
			return false, "Pause n0, or cut it off from the others."
		}

		hubShown := regexp.MustCompile(`(?m)^hub: (\S+)$`) // matches a line in a node's state view
		moved, err := p.ever(func(views []string) bool {
			elsewhere := 0
			for _, view := range views {
				if shown := hubShown.FindStringSubmatch(view); shown != nil && shown[1] != hub {
					elsewhere++
				}
			}
			return elsewhere > len(views)/2
		})

		switch {
		case err != nil:
			return false, err.Error()
		case !moved:
			return false, "Most nodes still use n0 as the hub: keep it silent for longer."
		case p.Verdict.Valid != "true":
			return false, "Another node is the hub, but the run did not pass the check: " +
				"resume or heal n0 before the run ends, and do not kill any node: a killed node loses its values."
		}
		return true, ""
	})
}

func staleLeader() Lesson {
	cluster := scene("lin-kv", "5", "5", "20", "15")
	cluster.Flags["concurrency"] = "2n"
	return lesson("stale-leader", cluster, 1, func(p *Played) (bool, string) {
		if len(p.Actions) == 0 {
			return false, "Pause the leader, or cut it off from the others."
		}

		leadsIn := regexp.MustCompile(`(?m)^Leader in term (\d+)`) // matches a line in a node's state view
		two, err := p.ever(func(views []string) bool {
			terms := make(map[string]bool)
			for _, view := range views {
				if shown := leadsIn.FindStringSubmatch(view); shown != nil {
					terms[shown[1]] = true
				}
			}
			return len(terms) > 1
		})

		switch {
		case err != nil:
			return false, err.Error()
		case !two:
			return false, "There has been only one leader at a time so far: " +
				"pause it until the other nodes elect a new one."
		case p.Verdict.Valid != "true":
			return false, "There were two leaders, but the run did not pass the check: " +
				"resume or heal what you paused or cut, so that the cluster replies again."
		}
		return true, ""
	})
}

func blindWrite() Lesson {
	cluster := scene("g-counter", "3", "3", "100", "10", "--strategy", "seq-kv", "--bug", "retry-adds-again")
	return lesson("blind-write", cluster, 1, func(p *Played) (bool, string) {
		switch {
		case p.Count(action.DoDrop) == 0:
			return false, "Drop a message between a node and seq-kv."
		case p.Count(action.DoDrop) > 1 || p.Count(action.DoCut, action.DoKill, action.DoLose, action.DoTwice) > 0:
			return false, "Drop one message, without injecting any other fault."
		case p.Verdict.Valid != "false":
			return false, "The sum is correct, so losing that message did no harm. Drop the reply to a cas."
		}
		return true, ""
	})
}

func lostWrite() Lesson {
	cluster := scene("kafka", "3", "1", "100", "10", "--strategy", "cas", "--bug", "blind-append")
	cluster.Flags["concurrency"] = "2n"
	return lesson("lost-write", cluster, 7, func(p *Played) (bool, string) {
		switch {
		case p.Count(action.DoAsk) < 2:
			return false, "Ask two nodes to send to the same key."
		case p.Verdict.Valid != "false":
			return false, "No write was lost: send the second request before the first node gets its reply."
		}
		return true, ""
	})
}

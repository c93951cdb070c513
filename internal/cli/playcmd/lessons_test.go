package playcmd

import (
	"testing"

	"eddy/internal/show/play"
	"eddy/internal/test/eddytest"
)

// Each lesson starts with a valid run that does not complete the task. For each lesson, the first list of actions
// completes the task and the others do not.
func TestTheTaskOfEachLessonIsMetByItsActionsAndByNoLess(t *testing.T) {
	t.Parallel()
	actions := map[string][]string{
		"lost-value":       {"2s cut n1 n2; 4s heal", "2s cut n1 n2; 2.01s heal", "2s kill n1; 4s restart n1", "2s cut n1 n2; 3s heal; 4s cut n1 n2; 5s heal"},
		"healed-partition": {"2s cut n1 n2; 5s heal", "2s cut n1 n2; 3s heal", "2s cut n1 n2"},
		"silent-hub":       {"4s pause n0; 9s resume n0", "4s pause n0; 4.5s resume n0", "4s pause n1; 9s resume n1"},
		"stale-leader":     {"5s pause n4; 8s resume n4", "5s pause n0; 8s resume n0", "5s pause n4; 5.1s resume n4"},
		"blind-write":      {"4.2s drop 114", "4.1s drop 113", "4.2s drop 114; 5.4s drop 120"},
		"lost-write":       {`3s ask n0 send [["send","9",101]]; 3s ask n1 send [["send","9",102]]`, `3s ask n0 send [["send","9",101]]`},
	}
	b := Bench(eddy, Opened{})
	verdict := func(l play.Lesson, actions string) play.Verdict {
		v := eddytest.Ask[play.Verdict](t, b, play.Request{Do: play.DoVerdict, Scene: l.Start.Scene, Seed: l.Start.Seed, Actions: actions, Lesson: l.ID})
		if v.Task == nil {
			t.Fatalf("%s with %q: %+v", l.ID, actions, v)
		}
		return v
	}
	for _, l := range play.AllLessons() {
		if v := verdict(l, ""); v.Task.Done || v.Valid != "true" || v.Task.Text == "" {
			t.Errorf("%s at the start: %+v, %+v", l.ID, v, v.Task)
		}
		if len(actions[l.ID]) < 2 {
			t.Errorf("%s has no actions here", l.ID)
			continue
		}
		if v := verdict(l, actions[l.ID][0]); !v.Task.Done || v.Task.Text != "" {
			t.Errorf("%s with %q: %+v, %+v", l.ID, actions[l.ID][0], v, v.Task)
		}
		for _, less := range actions[l.ID][1:] {
			if v := verdict(l, less); v.Task.Done {
				t.Errorf("%s with %q is done: %+v", l.ID, less, v)
			}
		}
	}
}

package points

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyALoopThatMerelyWaitsGetsAHigherWeight(t *testing.T) {
	for loop, waits := range map[string]bool{
		"for !done {}": true, "for !done { continue }": true, "for i := 0; i < 9; i++ {}": false, "for i < 9 { i++ }": false,
	} {
		p := inserter{sites: []string{""}}
		text := string(p.insert("main.go", []byte("package main\nfunc main() {\n"+loop+"\n}")))
		if _, body, _ := strings.Cut(text, "for "); strings.Contains(body, fmt.Sprintf(", %d);", callWeight)) != waits {
			t.Errorf("%s became %s", loop, text)
		}
	}
}

func TestOnlyALoopThatMerelyPollsHasNoPausePoints(t *testing.T) {
	for loop, polls := range map[string]bool{
		"for !done.Load() { runtime.Gosched() }":                  true,
		"for { select { default: } }":                             true,
		"for { select { case <-closed: default: } }":              false,
		"for { select { default: runtime.Gosched(); continue } }": true,
		"for n.Add(1) < 9 { runtime.Gosched() }":                  false,
		"for i := 0; i < 9; i++ { runtime.Gosched() }":            false,
		"for { select { default: runtime.Gosched(); work() } }":   false,
	} {
		p := inserter{sites: []string{""}}
		text := string(p.insert("main.go", []byte("package main\nfunc main() {\n"+loop+"\n}")))
		_, body, _ := strings.Cut(text, "for ")
		if strings.Contains(body, "HostPoint") == polls || strings.Count(body, "Gosched") != 1 {
			t.Errorf("%s became %s", loop, text)
		}
	}
}

func TestOnlyWritesWithoutEffectsAreEvaluatedAgain(t *testing.T) {
	for statement, want := range map[string]string{
		"m[k] = v": "m", "s.acks[n][v] = true": "s.acks[n]", "(*p)[k]++": "(*p)", "delete(s.m, k)": "s.m", "m[k] += f()": "m",
		"f()[k] = v": "", "m[<-c][k] = v": "", "m[k], m = v, nil": "", "v = m[k]": "", "s.delete(m, k)": "",
		"n++": "nil); n = eddyUpdated", "s.n += 2": "nil); s.n = eddyUpdated", "l = append(l, v)": "nil); l = eddyUpdated",
		"l = append(k, v)": "", "l := append(l, v)": "", "n = 1": "", "f().n++": "",
	} {
		for _, support := range []string{"", "node/eddypoints"} {
			p := inserter{sites: []string{""}, support: support}
			text := string(p.insert("main.go", []byte("package main\nfunc main() {\n"+statement+"\n}")))
			_, got, _ := strings.Cut(strings.TrimSuffix(strings.TrimSuffix(text, " }\n}"), ")"), "HostHold(")
			if support == "" && got != "" || support != "" && got != want {
				t.Errorf("%s became %s", statement, text)
			}
		}
	}
}

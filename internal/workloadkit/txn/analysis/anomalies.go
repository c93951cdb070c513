package analysis

import (
	"slices"
)

// alsoIs maps each anomaly to the more general anomalies of which it is a special case. The sources are Adya's thesis;
// Adya, Liskov and O'Neil, "Generalized Isolation Level Definitions"; Cerone, Bernardi and Gotsman, "A Framework for
// Transactional Consistency Models with Atomic Visibility"; Bailis and others, "Highly Available Transactions"; and
// Elle. The init function adds the process and realtime variants.
var alsoIs = map[string][]string{
	"G0":                 {"G1c"},
	"G1a":                {"G1"},
	"G1b":                {"G1"},
	"G1c":                {"G1"},
	"G-single-item":      {"G-single", "G-nonadjacent-item"},
	"G-single":           {"G-nonadjacent", "GSIb"},
	"G-nonadjacent-item": {"G-nonadjacent", "G2-item"},
	"G-nonadjacent":      {"G2"},
	"G2-item":            {"G2"},
	"GSIa":               {"GSI"},
	"GSIb":               {"GSI"},
	"incompatible-order": {"G1a"},
	"unwritten-read":     {"G1a"},
	"future-read":        {"G1c"},
	"dirty-update":       {"G1a"},
	"lost-update":        {"write-skew", "G2-item"},
	"write-skew":         {"G2"},
}

// cycleAnomalies lists the anomalies that have process and realtime variants.
var cycleAnomalies = []string{
	"G0", "G1", "G1c", "G-single-item", "G-single", "G-nonadjacent-item", "G-nonadjacent", "G2-item", "G2",
}

const (
	inProcess  = "-process"
	inRealtime = "-realtime"
)

// init adds the process and realtime variants of each cycle anomaly to alsoIs. A process runs one operation at a time,
// so a violation of process order is also a violation of real-time order.
func init() {
	plain := map[string][]string{}
	for _, name := range cycleAnomalies {
		plain[name] = slices.Clone(alsoIs[name])
	}

	for _, name := range cycleAnomalies {
		alsoIs[name] = append(alsoIs[name], name+inProcess)
		alsoIs[name+inProcess] = append(alsoIs[name+inProcess], name+inRealtime)
		for _, weaker := range plain[name] {
			if slices.Contains(cycleAnomalies, weaker) {
				alsoIs[name+inProcess] = append(alsoIs[name+inProcess], weaker+inProcess)
				alsoIs[name+inRealtime] = append(alsoIs[name+inRealtime], weaker+inRealtime)
			}
		}
	}
}

// closure returns all names reachable from the given names, including themselves.
func closure(next func(string) []string, from ...string) map[string]bool {
	reached := map[string]bool{}
	from = slices.Clone(from)
	for len(from) > 0 {
		name := from[len(from)-1]
		from = from[:len(from)-1]
		if !reached[name] {
			reached[name] = true
			from = append(from, next(name)...)
		}
	}
	return reached
}

// implied returns the given anomalies together with all the more general anomalies that they imply.
func implied(anomalies ...string) map[string]bool {
	return closure(func(name string) []string { return alsoIs[name] }, anomalies...)
}

// forbiddenBy returns a function that reports whether an anomaly is forbidden by any of the models, or by a model that
// they include.
func forbiddenBy(names []string) func(anomaly string) bool {
	direct := map[string]bool{}
	for name := range closure(func(m string) []string { return models[m].includes }, names...) {
		for _, anomaly := range models[name].forbids {
			direct[anomaly] = true
		}
	}

	return func(anomaly string) bool {
		for name := range implied(anomaly) {
			if direct[name] {
				return true
			}
		}
		return false
	}
}

// asksFor reports whether any of the models forbids cycles of the given variant.
func asksFor(names []string, variant string) bool {
	forbidden := forbiddenBy(names)
	return slices.ContainsFunc(cycleAnomalies, func(name string) bool { return forbidden(name + variant) })
}

// asksForProcess reports whether any of the models needs process order. A model needs it if it forbids process cycles
// but does not constrain real time, which would imply process order.
func asksForProcess(names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		one := []string{name}
		return asksFor(one, inProcess) && !asksFor(one, inRealtime)
	})
}

// ruledOut returns the models that the anomalies violate, split into the weakest such models and the stronger ones
// that include them. Both lists are sorted.
func ruledOut(anomalies []string) (weakest, stronger []string) {
	found := implied(anomalies...)
	broken := map[string]bool{}
	for name := range models {
		for included := range includedIn(name) {
			if slices.ContainsFunc(models[included].forbids, func(a string) bool { return found[a] }) {
				broken[name] = true
			}
		}
	}

	for name := range broken {
		includesBroken := false
		for included := range includedIn(name) {
			if included != name && broken[included] {
				includesBroken = true
			}
		}
		if includesBroken {
			stronger = append(stronger, name)
		} else {
			weakest = append(weakest, name)
		}
	}
	slices.Sort(weakest)
	slices.Sort(stronger)
	return weakest, stronger
}

func includedIn(model string) map[string]bool {
	return closure(func(m string) []string { return models[m].includes }, model)
}

package loggroup

import (
	"slices"

	"eddy/internal/logformat/logline"
)

const (
	kindsMax = 1000 // the number of kinds of one level at which they are folded
	foldsMax = 50   // how often a full table is folded; it bounds the time, and the memory for patterns

	// A program may have dozens of messages that differ in a word or two, so it takes wideVariantsMin kinds to conclude
	// that those words are values. For a single word, variantsMin kinds suffice if most of them have only one line.
	variantsMin     = 10
	wideVariantsMin = 100
)

// table holds the kinds of one level.
//
// To fold it, the words that many kinds share are taken as constant, and all others as values. The kinds that then have
// the same [pattern] become one. From then on, a line whose own words have no kind is looked up by its pattern.
type table struct {
	level    logline.Level
	examples int // the number of examples of each kind

	kinds   []*Kind          // in the order in which they were created
	byWords map[uint64]*Kind // the same kinds, by the sum of their words
	rest    *Kind            // see [Kind.IsRest]; it is not among the kinds

	constants map[uint64]bool // the words of all patterns
	patterns  map[pattern]*Kind
	folds     int

	buffer words
}

// pattern describes the lines that have the same constant words, and the same number of other words.
type pattern struct {
	constants uint64 // the sum of the constant words
	values    int
}

func newTable(level logline.Level, examples int) *table {
	return &table{
		level:     level,
		examples:  examples,
		byWords:   make(map[uint64]*Kind),
		rest:      &Kind{Level: level, IsRest: true},
		constants: make(map[uint64]bool),
		patterns:  make(map[pattern]*Kind),
	}
}

// kindOf returns the kind for the words of a line.
func (t *table) kindOf(w words) *Kind {
	if kind := t.find(w); kind != nil {
		return kind
	}
	if len(t.kinds) < kindsMax {
		return t.create(w)
	}
	if t.folds == foldsMax {
		return t.rest
	}

	t.folds++
	t.makeSpace()
	if len(t.kinds) >= kindsMax {
		t.folds = foldsMax // Another attempt would find the same kinds.
	}
	return t.kindOf(w)
}

// find returns nil if the words have no kind yet.
func (t *table) find(w words) *Kind {
	if kind := t.byWords[w.sum()]; kind != nil || len(t.patterns) == 0 {
		return kind
	}
	return t.patterns[t.patternOf(w, func(word uint64) bool { return t.constants[word] })]
}

func (t *table) create(w words) *Kind {
	kind := &Kind{Level: t.level, words: slices.Clone(w)}
	t.kinds = append(t.kinds, kind)
	t.byWords[w.sum()] = kind
	return kind
}

// patternOf leaves the constant words in the buffer.
func (t *table) patternOf(w words, isConstant func(word uint64) bool) pattern {
	t.buffer = t.buffer[:0]
	for _, word := range w {
		if isConstant(word) {
			t.buffer = append(t.buffer, word)
		}
	}
	return pattern{constants: t.buffer.sum(), values: len(w) - len(t.buffer)}
}

// finish folds the kinds that are clearly variants of one message, and returns all kinds.
func (t *table) finish() []*Kind {
	for shared := variantsMin; shared <= len(t.kinds); shared *= 2 {
		t.fold(shared, false)
	}
	if t.rest.Count == 0 {
		return t.kinds
	}
	return append(slices.Clip(t.kinds), t.rest)
}

// makeSpace folds a full table until half of it is free. It tries the clear variants first.
func (t *table) makeSpace() {
	for _, isForced := range []bool{false, true} {
		for shared := variantsMin; shared < 2*kindsMax && len(t.kinds) > kindsMax/2; shared *= 2 {
			t.fold(shared, isForced)
		}
	}
}

// fold takes a word as constant if at least the given number of kinds share it. If it is forced, it also folds kinds
// that have little or nothing in common.
func (t *table) fold(shared int, isForced bool) {
	counts := make(map[uint64]int)
	for _, kind := range t.kinds {
		for _, word := range kind.words {
			counts[word]++
		}
	}
	isConstant := func(word uint64) bool { return counts[word] >= shared || t.constants[word] }

	var order []pattern
	variants := make(map[pattern][]*Kind)
	for _, kind := range t.kinds {
		p := t.patternOf(kind.words, isConstant)
		if variants[p] == nil {
			order = append(order, p)
		}
		variants[p] = append(variants[p], kind)
	}

	for _, p := range order {
		kinds := variants[p]
		if p.values == 0 || len(kinds) < variantsMin {
			continue
		}

		t.patternOf(kinds[0].words, isConstant)
		looksLikeIDs := p.values == 1 && medianCount(kinds) == 1
		isClear := len(t.buffer) > 0 && (looksLikeIDs || len(kinds) >= wideVariantsMin)
		if isClear || isForced {
			t.merge(kinds, p, t.buffer)
		}
	}
	t.kinds = slices.DeleteFunc(t.kinds, func(kind *Kind) bool { return t.byWords[kind.words.sum()] != kind })
}

// merge moves the lines of some kinds to the kind of their pattern, which has the given constant words. That is also
// the kind of the lines whose values have digits. A kind that is much commoner than the others is a message of its own,
// and stays.
func (t *table) merge(kinds []*Kind, p pattern, constants words) {
	countMax := medianCount(kinds)

	into := t.rest
	if len(constants) > 0 {
		countMax *= variantsMin
		into = t.byWords[p.constants]
		if into == nil {
			into = t.create(constants)
		}
		into.Varies = true
	}

	t.patterns[p] = into
	for _, word := range constants {
		t.constants[word] = true
	}
	for _, kind := range kinds {
		if kind.Count <= countMax {
			into.absorb(kind, t.examples)
			delete(t.byWords, kind.words.sum())
		}
	}
}

// medianCount returns the median of the kinds' numbers of lines.
func medianCount(kinds []*Kind) int {
	counts := make([]int, len(kinds))
	for i, kind := range kinds {
		counts[i] = kind.Count
	}
	slices.Sort(counts)
	return counts[len(counts)/2]
}

package overload

import (
	"slices"
	"strings"
)

const blocksPrefix, blocksSuffix = "actor ", " blocks: "

// Blocks returns the start of the warning about a handler that waits. It returns "" if the actor's path is unknown.
func Blocks(path string) string {
	if path == "" {
		return ""
	}
	return blocksPrefix + path + blocksSuffix
}

// FindBlocking looks among a report's sentences for the warning that the busy actor has a handler that waits, and
// returns the text after [Blocks]. A report has one example of each warning, so an actor whose path differs only in its
// numbers counts too.
func (c Cause) FindBlocking(sentences []string) (warning string, found bool) {
	for _, sentence := range sentences {
		before, warning, found := strings.Cut(sentence, blocksSuffix)
		if found && c.Actor != "" && strings.HasSuffix(withoutDigits(before), blocksPrefix+withoutDigits(c.Actor)) {
			return strings.TrimSuffix(warning, "."), true
		}
	}
	return "", false
}

func withoutDigits(text string) string {
	return string(slices.DeleteFunc([]byte(text), func(b byte) bool { return '0' <= b && b <= '9' }))
}

// Advice returns the sentences that follow the cause in a report, which has the other sentences. An actor whose handler
// waits is busy at any load, so the usual remedy does not apply to it.
func (c Cause) Advice(sentences []string) string {
	if warning, blocks := c.FindBlocking(sentences); blocks {
		return "That actor blocks, whatever the load: " + warning + "."
	}
	return "Remedy: " + c.Remedy() + "."
}

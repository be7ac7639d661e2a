package testbinary

import (
	"flag"
	"regexp"
	"strings"
)

// filterSpecs selects specs through Ginkgo's public flags, in a binary that lacks orderHook. The host removes the user's own
// filters from a run that lists its tests, so all other specs would run too.
//
// A suite of Ginkgo v1 counts as one Go test. Its lists name only that test, which no spec would match.
func filterSpecs(tests, skipped []string) {
	hasGinkgoV2 := flag.Lookup("ginkgo.focus-file") != nil
	if !hasGinkgoV2 {
		return
	}
	addSpecPatterns("ginkgo.focus", tests)
	addSpecPatterns("ginkgo.skip", skipped)
}

func addSpecPatterns(flagName string, texts []string) {
	f := flag.Lookup(flagName)
	if f == nil {
		return
	}
	for _, text := range texts {
		_ = f.Value.Set(specPattern(text)) // the flag only appends the value to a list
	}
}

// specPattern matches the text of a spec as Ginkgo's filters see it: after the suite's description, and with a further space
// for each container that has no text.
func specPattern(text string) string {
	words := strings.Fields(text)
	for i, word := range words {
		words[i] = regexp.QuoteMeta(word)
	}
	return `\s` + strings.Join(words, `\s+`) + `\s*$`
}

package search

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
)

func TestWhichTestsPrecedeTheFocusedOnes(t *testing.T) {
	declared := []string{"TestA", "TestB", "TestC"}
	order := [][]string{{"a"}, {"b1", "b2", "b3"}, {"c"}, {"d"}}
	for focus, want := range map[string]string{
		"TestA":       "TestA",
		"TestC":       "TestC TestB/...",
		"TestB TestC": "TestB TestC TestA/...",
		"a":           "a",
		"b1":          "a b1",
		"b3":          "b1 b2 b3",
		"c d":         "b1 b2 b3 c d",
		"b2 d":        "b1 b2 c d",
	} {
		focused := strings.Fields(focus)
		racestest.ExpectEqual(t, focus, strings.Join(withPredecessors(focused, focused, declared, order), " "), want)
	}
}

func TestAnExcludedTestNeverRunsAsAPredecessor(t *testing.T) {
	specs := &suite.SuiteResult{Order: [][]string{{"a"}, {"b"}}}
	for args, want := range map[string]bool{
		"-ginkgo.focus=b":                          true,
		"-test.run=TestSpecs":                      false,
		"-ginkgo.focus=b -ginkgo.skip=a":           false,
		"-ginkgo.focus=b -ginkgo.label-filter=!db": false,
		"-ginkgo.focus=b -test.skip=TestSlow":      false,
	} {
		s := newSearch(&suite.BuiltSuite{Args: strings.Fields(args)}, Options{})
		racestest.ExpectEqual(t, args, mayAddTests(s, specs), want)
	}
}

//go:build conformance

package conformance

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var only = flag.String("case", "", "run only the cases whose names match this regular expression")

// TestCases runs the cases against the real and the simulated API server, and compares the
// transcripts. The sample has all cases but the variations, of which it has every fifth and those
// with a known difference.
func TestCases(t *testing.T) {
	t.Parallel()
	sample := !*allScenarios && *only == ""
	wanted, err := regexp.Compile(*only)
	if err != nil {
		t.Fatal(err)
	}
	reference := realServer(t)
	release := releaseOf(t, reference)
	ours := simulatedAs(t, release)
	used := map[int]bool{}
	for i, c := range cases {
		differs := slices.ContainsFunc(knownDifferences, func(k knownDifference) bool { return strings.Contains(c.name, k.where) })
		if !wanted.MatchString(c.name) || !c.appliesTo(release) || sample && c.variation && !differs && i%5 != 0 {
			continue
		}
		ok := t.Run(c.name, func(t *testing.T) {
			a := transcriptOf(t, reference, c, namespaceOf(i))
			b := transcriptOf(t, ours, c, namespaceOf(i))
			for _, d := range differences(a, b) {
				if k := known(c.name, d); k >= 0 {
					used[k] = true
					continue
				}
				if !isLimitOfEmulation(release, c.name, d) {
					t.Errorf("%s", d)
				}
			}
		})
		finalSummary.count("cases", ok)
	}
	for i, k := range knownDifferences {
		if !used[i] && *only == "" && release.Version.IsNewest() {
			t.Errorf("known difference %q, %q never appeared: remove it from knownDifferences", k.where, k.path)
		}
	}
	finalSummary.add("known differences", fmt.Sprint(len(knownDifferences)))
	for _, k := range knownDifferences {
		finalSummary.add("  "+k.where, k.path+": "+k.reason)
	}
}

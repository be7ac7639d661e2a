package summary

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

// describeProbes says how many probes of a suite have run, or returns "" if none was planned.
func describeProbes(s *finding.SuiteDetails) string {
	if s.Probes == 0 {
		return ""
	}
	text := fmt.Sprintf("ran %d of %s", s.ProbesTried, render.Plural(s.Probes, "probe"))
	if s.FurtherProbes > 0 {
		text += fmt.Sprintf(", and %d more in other tests", s.FurtherProbes)
	}
	var reasons []string
	for _, reason := range slices.Sorted(maps.Keys(s.NotProbed)) {
		if tests := s.NotProbed[reason]; len(tests) > 0 {
			reasons = append(reasons, fmt.Sprintf("%d because %s, as in %q", len(tests), reason, slices.Min(tests)))
		}
	}
	if len(reasons) > 0 {
		text += "; not probed: " + strings.Join(reasons, "; ")
	}
	return text
}

// nextForAdvice says what the user can do about the first finding of a probe that fails nothing yet.
func nextForAdvice(all []render.Description) []string {
	i := slices.IndexFunc(all, func(f render.Description) bool { return f.IsAdvice && !f.Known })
	if i < 0 {
		return nil
	}
	return []string{
		fmt.Sprintf("vmreplay show %s prints the steps of finding %d", all[i].ID, all[i].Number),
		all[i].Replay + " --save makes it a regression test; if the behaviour is intended, search with --baseline FILE --update-baseline",
	}
}

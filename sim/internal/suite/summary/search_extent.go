package summary

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
)

// searchTotals are the sums over all searched suites.
type searchTotals struct {
	suites, tests, unvaried int
	// schedules counts the rounds, which people know by that name from the searches of scenarios.
	schedules, stuck, trials int
	// probes have taken their steps, failedProbes have run without taking them, and probesLeft have not run.
	probes, failedProbes, probesLeft int
	// shard is such as "1/4" if the other shards are missing.
	shard string
}

func (out *SearchText) totals() (total searchTotals) {
	for _, r := range out.Reports {
		s := r.Suite
		if s.Command == "" {
			continue
		}
		failedProbes := 0
		for _, tests := range s.NotProbed {
			failedProbes += len(tests)
		}
		total.suites++
		total.tests += s.Tests
		total.unvaried += s.Unvaried
		total.schedules += r.Schedules.Total()
		total.stuck += s.Stuck
		total.trials += findings.PlannedTrials(s)
		total.probes += s.ProbesTried + s.FurtherProbes - failedProbes
		total.failedProbes += failedProbes
		if len(r.Shards) < r.Of {
			total.shard = fmt.Sprintf("%d/%d", r.Shards[0], r.Of)
		} else {
			total.probesLeft += max(s.Probes-s.ProbesTried, 0)
		}
	}
	return total
}

// tried says what the search has run.
func (out *SearchText) tried() string {
	total := out.totals()
	text := "no schedule with faults"
	if total.schedules > 0 {
		text = render.Plural(total.schedules, "schedule") + " of " + render.Plural(total.tests, "test")
	}
	if total.suites > 1 {
		text += " in " + render.Plural(total.suites, "suite")
	}
	if total.probes > 0 {
		text += ", and " + render.Plural(total.probes, "probe")
	}
	if versions := out.describeKubernetes(); len(versions) == 1 {
		text += ", on " + versions[0]
	}
	if together := out.Coverage().Together(); together != "" {
		text += "; " + together
	}
	return text
}

// notTried lists all that the verdict says nothing about.
func (out *SearchText) notTried() string {
	var gaps []string
	count := func(n int, noun, clause string) {
		if n > 0 {
			gaps = append(gaps, strings.TrimSpace(render.Plural(n, noun)+" "+clause))
		}
	}
	total := out.totals()
	if total.shard != "" {
		gaps = append(gaps, "all that is not in shard "+total.shard)
	}
	if coverage := out.Coverage(); coverage.IsPartial() {
		gaps = append(gaps, coverage.Untried())
	}
	count(total.stuck, "schedule", "that got stuck")
	count(total.probesLeft, "probe", "")
	count(total.failedProbes, "probe", "that could not take every step")
	count(total.unvaried, "test", "with nothing to vary")
	if out.notes(findings.NoteBroken) != nil {
		gaps = append(gaps, "each test that fails without any fault")
	}
	gaps = append(gaps, out.notes(findings.NoteNotRun)...)
	if gaps == nil && out.notes(findings.NoteNoVerdict) != nil {
		return `see "no verdict" above`
	}
	if out.judgesChange() {
		gaps = append(gaps, "the faults outside the change's plan")
	}
	return cmp.Or(strings.Join(gaps, "; "), "nothing that was planned")
}

// counts returns the figures of each suite, for --verbose.
func (out *SearchText) counts() (all []render.Section) {
	for _, r := range out.Reports {
		if r.Suite.Command != "" {
			all = append(all, render.Section{Label: "searched", Text: r.Path + ": " + describeSchedules(r)})
		}
		if r.Suite.Probes > 0 {
			all = append(all, render.Section{Label: "probed", Text: r.Path + ": " + describeProbes(r.Suite)})
		}
	}
	return all
}

func describeSchedules(r *finding.Report) string {
	s := r.Suite
	clauses := []string{render.Plural(r.Schedules.Total(), "schedule") + " of " + render.Plural(s.Tests, "test")}
	if s.Stuck > 0 {
		clauses = append(clauses, fmt.Sprintf("%d got stuck", s.Stuck))
	}
	if trials := findings.DescribeTrials(s); trials != "" {
		clauses = append(clauses, "tried "+trials)
	}
	if s.RoundsLeft > 0 {
		clauses = append(clauses, "the rest needs about "+render.Plural(s.RoundsLeft, "schedule"))
	}
	if s.Unvaried > 0 {
		clauses = append(clauses, "skipped "+render.Plural(s.Unvaried, "test")+" with nothing to vary")
	}
	return strings.Join(clauses, "; ")
}

func describeProbes(s *finding.SuiteDetails) string {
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

package specs

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/search"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

const unfinished = "the simulation ended before the test did"

// guards returns what is known about the binary's new and edited tests.
func (c *catalog) guards(gaps *gapRecorder) (all []effect.ChangedTest) {
	for _, d := range slices.SortedStableFunc(slices.Values(c.declared), func(a, b *declaration) int { return cmp.Compare(b.edit, a.edit) }) {
		if d.edit == unedited {
			break
		}
		made := slices.DeleteFunc(slices.Clone(c.specs), func(s *spec) bool { return s.declaration != d })
		if len(made) == 0 {
			made = []*spec{{declaration: d, catalog: c, name: d.title, isDone: true}}
		}
		for _, s := range made {
			guard, detail := s.guard(gaps.skipped)
			all = append(all, effect.ChangedTest{
				Name: s.name, File: d.file, Line: d.first, Guard: guard, Detail: detail, Flaky: s.flaky, Result: s.result(gaps),
			})
		}
	}
	return all
}

// result returns the value of effect.ChangedTest.Result.
func (s *spec) result(gaps *gapRecorder) verdict.ItemResult {
	head := s.state(coverage.Head)
	lacksRunner := s.isSpec && len(s.catalog.runners) == 0
	switch {
	case head == wire.Failed:
		return verdict.Failed
	case head == wire.Passed:
		return verdict.Passed
	case gaps.skipped != "":
		return gaps.remaining
	case s.syntaxError != nil || lacksRunner || !s.isDone || head == wire.Running:
		return verdict.Unfinished
	}
	return verdict.Passed // the test has skipped itself
}

func (s *spec) guard(skipped string) (_ effect.Guard, detail string) {
	c, base, head := s.catalog, s.state(coverage.Base), s.state(coverage.Head)
	switch {
	case head == wire.Failed:
		return effect.FailsHere, c.failureOf(s.runs[coverage.Head])
	case head == wire.Passed && base == wire.Failed:
		return effect.FailsOnBase, c.failureOf(s.runs[coverage.Base])
	case head == wire.Passed && base == wire.Passed:
		return effect.PassesOnBase, ""
	case head == wire.Passed && len(c.builder.rejections) > 0 && !s.isOnBase():
		return effect.NotBuiltOnBase, c.builder.rejections[max(0, slices.IndexFunc(c.builder.rejections, func(m message) bool { return m.file == s.file }))].text
	case skipped != "":
		return effect.TestNotRun, skipped
	case s.syntaxError != nil:
		return effect.TestNotRun, "vmreplay cannot parse the file: " + s.syntaxError.Error()
	case s.isSpec && len(c.runners) == 0:
		return effect.TestNotRun, "diff found no Go test in " + c.String() + " that calls Ginkgo's RunSpecs"
	case !s.isDone:
		return effect.TestNotRun, "the test was left out to save time: " + c.choice()
	case head == wire.Running || base == wire.Running:
		return effect.TestNotRun, unfinished
	case head == wire.Passed:
		return effect.TestNotRun, "the test is skipped on the base"
	}
	return effect.TestNotRun, "the test is skipped"
}

// The first maxSearched new specs share flakeRounds rounds.
const maxSearched, flakeRounds = 3, 6

// searchFlakes runs new specs under delays.
func (c *comparison) searchFlakes(ctx context.Context) error {
	ctx, cancel := c.inTime(ctx)
	defer cancel()
	added := slices.DeleteFunc(c.added, func(s *spec) bool { return !slices.ContainsFunc(s.runs[coverage.Head], usesCluster) })
	searched := added[:min(len(added), maxSearched)]
	judged := 0
	for _, s := range searched {
		part := slices.MaxFunc(s.runs[coverage.Head], func(a, b *suite.TestRun) int { return len(a.Operations) - len(b.Operations) })
		goal := &races.ReportedFailure{Tests: append(slices.Clip(part.Parents), part.Name), Matches: func(*wire.FailedAssertion) bool { return true }}
		reports, err := search.Run(ctx, s.catalog.builder.suites[coverage.Head:], search.Options{Run: c.runConfined, Jobs: c.Jobs, Budget: flakeRounds / len(searched), Goal: goal})
		if err != nil {
			return err
		}
		if reason := reports[0].NoVerdict; reason == "" {
			judged++
		} else if ctx.Err() == nil {
			(&render.Log{OnNotice: c.OnNotice}).Notifyf(render.Skipped, "the search of %q for flakiness: %s", s.name, reason)
		}
		filter := "-run=^" + s.name + "$"
		if s.isSpec {
			filter = "-ginkgo.focus=" + regexp.QuoteMeta(s.name)
		}
		if r := reports[0]; len(r.Races) > 0 && len(r.Broken) == 0 {
			s.flaky = fmt.Sprintf("it fails at %s if %s: %s", r.Races[0].Failure.Place, findings.Gist(strings.Join(r.Races[0].Trigger, ", and "), maxDetail), s.catalog.builder.command(filter, "--for", "1m"))
		}
	}
	if judged > 0 && ctx.Err() == nil {
		(&render.Log{OnNotice: c.OnNotice}).Notifyf(render.Searched, "%d of %s briefly for flakiness", judged, render.Plural(len(added), "new spec"))
	}
	return nil
}

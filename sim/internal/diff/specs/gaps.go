package specs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/findings"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// maxDetail is how many characters of a failure are shown.
const maxDetail = 240

var onSide = [2]string{coverage.Base: " on the base"}

// A gapRecorder tells the sheet why tests of one binary were not compared, and what the user can do about it.
type gapRecorder struct {
	*comparison
	*binary
	builder *builder
	// skipped says why the remaining tests have not run.
	skipped string
	// remaining is the result of those tests. It is verdict.Passed if diff does not plan to run such tests at all.
	remaining verdict.ItemResult
}

// skip ends the work on a binary. predicate continues "the tests of ./controller".
func (g *gapRecorder) skip(remaining verdict.ItemResult, predicate, next string, details ...string) {
	g.remaining = remaining
	g.skipped = "the tests of " + g.String() + " " + predicate
	if g.IsSuite() || g.isChosen {
		g.sheet.Gaps = append(g.sheet.Gaps, effect.Gap{Text: g.skipped, Summary: "some suites " + predicate, Details: details, Next: next})
	} else if len(details) > 0 {
		g.skipped += ": " + details[0]
	}
}

// exclude ends the work on a binary that diff does not plan to run, and that is no gap.
func (g *gapRecorder) exclude(reason string) {
	g.skipped = reason
	g.remaining = verdict.Passed
}

func (g *gapRecorder) skipExistingCluster() {
	g.skip(verdict.Passed, "use an existing cluster", "if a variable makes "+g.String()+" start envtest instead, export it; otherwise write the case with vmreplay new scenario")
}

func (g *gapRecorder) skipForTime(t *loop.T) {
	g.skip(verdict.Unfinished, "were left out to save time", g.moreTime(t))
}

func (g *gapRecorder) moreTime(t *loop.T) string {
	if t.Stopped() {
		return "allow more time with --for"
	}
	return g.choice() + " to run all its specs"
}

func (g *gapRecorder) makePass(side coverage.Side) string {
	return "make " + g.builder.command() + " pass" + onSide[side]
}

func (g *gapRecorder) failBuild(t *loop.T, side coverage.Side, err error) {
	if _, isPatchError := errors.AsType[*build.PatchError](err); isPatchError { // the user cannot repair the tests
		details := strings.Split(g.Base.Relative(err.Error()), "\n")
		g.skip(verdict.Unfinished, "cannot be simulated"+onSide[side], "update vmreplay, or use a version that its patch fits (see docs/reference/capabilities.md)", details...)
		return
	}
	if t.Stopped() {
		g.skipForTime(t)
		return
	}
	if diskcache.IsFull(err) {
		t.Check(err)
	}
	detail := findings.Gist(g.Base.Relative(err.Error()), 2*maxDetail)
	if all := g.builder.compilerMessages(side, err); len(all) > 0 {
		detail = all[0].text
	}
	remaining := verdict.Rejected
	if side == coverage.Base {
		remaining = verdict.Unfinished
	}
	g.skip(remaining, "do not build"+onSide[side], g.makePass(side), detail)
}

// started reports whether a run has got through the suite's set-up, and otherwise records the reason.
// runners names the Go tests that run Ginkgo.
func (g *gapRecorder) started(t *loop.T, side coverage.Side, r *run, runners []string) bool {
	switch {
	case r == nil:
		g.skipForTime(t)
	case suite.Subjects(r.Remarks, wire.ExistingCluster) != nil:
		g.skipExistingCluster()
	case g.missingToCompare(r, runners) != nil:
		g.skip(verdict.Unfinished, "cannot be compared"+onSide[side], capability.Remedy, g.missingToCompare(r, runners).Problem())
	case !r.Passed() && len(r.Listed) == 0 && !slices.ContainsFunc(r.Tests, func(one *suite.TestRun) bool {
		return one.Kind != wire.SuiteNode && !slices.Contains(runners, one.Name)
	}):
		detail := cmp.Or(g.failureOf(r.Tests), g.brief(cmp.Or(r.Detail, r.output.String())))
		g.skip(verdict.Unfinished, "do not start"+onSide[side], g.makePass(side)+"; if the suite needs variables or generated files, provide them to diff too", detail)
	}
	if g.skipped != "" {
		return false
	}
	g.sheet.AddMissing(r.Missing)
	return true
}

// missingToCompare returns the missing capabilities because of which a run does not show how its tests end.
func (g *gapRecorder) missingToCompare(r *run, runners []string) capability.MissingSet {
	var needed []capability.Capability
	if len(runners) > 0 {
		needed = append(needed, capability.Specs, capability.SpecOrder)
	}
	if !r.Passed() || g.failureOf(r.Tests) != "" {
		needed = append(needed, r.MissingToPass()...)
	}
	return r.Missing.Among(needed...)
}

// failureOf describes the first failure of some tests, or returns "".
func (c *comparison) failureOf(tests []*suite.TestRun) string {
	for _, one := range tests {
		if f := one.Failure; f != nil && f.Place.File != "" {
			return f.Place.String() + ": " + c.brief(f.Message)
		} else if f != nil {
			return c.brief(f.Message)
		}
	}
	return ""
}

// brief puts a suite's message on one line, without what differs between two commands.
func (c *comparison) brief(text string) string {
	for _, dir := range c.mirrors {
		text = strings.ReplaceAll(text, cmp.Or(dir, c.module.Dir), c.module.Dir)
	}
	return findings.Gist(racefile.Brief(racefile.Portable(c.Base.Relative(text), c.module.Dir)), maxDetail)
}

// addLeftOut records how many tests did not run, if any. total is like "9 tests of ./controller".
func (g *gapRecorder) addLeftOut(t *loop.T, left int, total string) {
	if left > 0 {
		g.sheet.Gaps = append(g.sheet.Gaps, effect.Gap{Text: fmt.Sprintf("%d of the %s did not run", left, total), Next: g.moreTime(t)})
	}
}

// addBroken records the specs that did not pass, if any. total is like "9 tests of ./controller". The cause is unknown:
// such a spec may be wrong, lack an input, or rely on a spec that has not run.
func (g *gapRecorder) addBroken(broken []*spec, total string) {
	if len(broken) == 0 {
		return
	}
	g.sheet.Gaps = append(g.sheet.Gaps, effect.Gap{
		Text:    fmt.Sprintf("%d of the %s did not pass", len(broken), total),
		Details: g.describeBroken(broken),
		Next:    "run " + g.builder.command() + " to see whether and why these tests fail in the whole suite",
	})
}

// describeBroken says why the first few specs did not pass. It leaves out new and edited ones, which the answer lists as guards.
func (g *gapRecorder) describeBroken(broken []*spec) (lines []string) {
	const maxDescribed = 3
	for _, s := range broken {
		if s.edit == unedited && len(lines) < maxDescribed {
			lines = append(lines, s.name+": "+cmp.Or(g.failureOf(s.runs[coverage.Head]), unfinished))
		}
	}
	return lines
}

package specs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/run/capability"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
	"github.com/vmreplay/vmreplay/sim/report"
)

// maxDetail is how many characters of a failure are shown.
const maxDetail = 240

var onSide = [2]string{coverage.Base: " on the base"}

// skip ends the work on a binary. predicate continues "the tests of ./controller".
func (p *tester) skip(predicate, next string, details ...string) {
	if p.skipped = "the tests of " + p.String() + " " + predicate; p.IsSuite() || p.isChosen {
		p.sheet.Gaps = append(p.sheet.Gaps, effect.Gap{Text: p.skipped, Summary: "some suites " + predicate, Details: details, Next: next})
	} else if len(details) > 0 {
		p.skipped += ": " + details[0]
	}
}

func (p *tester) choice() string { return "add --suites " + report.Quote(p.String()) }

// command returns the command that runs the binary's tests from the working directory.
func (p *tester) command(args ...string) string {
	words := slices.Concat([]string{p.String()}, p.builder.buildFlags(), args)
	if dir := userfile.Relative(p.module.Dir); dir != "." {
		words = append([]string{"-C", dir}, words...)
	}
	for i := range words {
		words[i] = report.Quote(words[i])
	}
	return "vmreplay test " + strings.Join(words, " ")
}

func (p *tester) skipExistingCluster() {
	p.skip("use an existing cluster", "if a variable makes "+p.String()+" start envtest instead, export it; otherwise write the case with vmreplay new scenario")
}

func (p *tester) skipForTime(t *loop.T) { p.skip("were left out to save time", p.moreTime(t)) }

func (p *tester) moreTime(t *loop.T) string {
	if t.Stopped() {
		return "allow more time with --for"
	}
	return p.choice() + " to run all its specs"
}

func (p *tester) failBuild(t *loop.T, side coverage.Side, err error) {
	if _, isPatchError := errors.AsType[*build.PatchError](err); isPatchError { // the user cannot repair the tests
		details := strings.Split(p.Base.Relative(err.Error()), "\n")
		p.skip("cannot be simulated"+onSide[side], "update vmreplay, or use a version that its patch fits (see docs/reference/capabilities.md)", details...)
		return
	}
	if t.Stopped() {
		p.skipForTime(t)
		return
	}
	if diskcache.IsFull(err) {
		t.Check(err)
	}
	detail := gotest.Gist(p.Base.Relative(err.Error()), 2*maxDetail)
	if all := p.builder.compilerMessages(side, err); len(all) > 0 {
		detail = all[0].text
	}
	p.skip("do not build"+onSide[side], "make "+p.command()+" pass"+onSide[side], detail)
}

// started reports whether a run has got through the suite's set-up, and otherwise records the reason.
func (p *tester) started(t *loop.T, side coverage.Side, r *run) bool {
	switch {
	case r == nil:
		p.skipForTime(t)
	case suite.Subjects(r.Remarks, wire.ExistingCluster) != nil:
		p.skipExistingCluster()
	case p.missingToCompare(r) != nil:
		p.skip("cannot be compared"+onSide[side], capability.Remedy, p.missingToCompare(r).Problem())
	case !r.Passed() && len(r.Listed) == 0 && !slices.ContainsFunc(r.Tests, func(one *suite.TestRun) bool {
		return one.Kind != wire.SuiteNode && !slices.Contains(p.runners, one.Name)
	}):
		detail := cmp.Or(p.failureOf(r.Tests), p.brief(cmp.Or(r.Detail, r.output.String())))
		p.skip("do not start"+onSide[side], "export the variables and create the files with which "+p.command()+" passes"+onSide[side], detail)
	}
	if p.skipped != "" {
		return false
	}
	p.sheet.AddMissing(r.Missing)
	return true
}

// missingToCompare returns the missing capabilities because of which a run does not show how its tests end.
func (p *tester) missingToCompare(r *run) capability.MissingSet {
	var needed []capability.Capability
	if len(p.runners) > 0 {
		needed = append(needed, capability.Specs, capability.SpecFailures)
	}
	if !r.Passed() || p.failureOf(r.Tests) != "" {
		needed = append(needed, capability.NeededToPass()...)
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
	return gotest.Gist(racefile.Brief(racefile.Portable(c.Base.Relative(text), c.module.Dir)), maxDetail)
}

// conclude says what has run, and what was left out although it might have shown a difference.
func (p *tester) conclude(t *loop.T) {
	left := 0
	var broken []*spec
	for _, s := range p.specs {
		switch state := s.state(coverage.Head); {
		case !s.isDone && !s.isWidened || len(s.runs[coverage.Head]) == 0:
			left++
		case state == wire.Running || state == wire.Failed && s.state(coverage.Base) != wire.Passed:
			broken = append(broken, s)
		}
	}
	total := render.Plural(len(p.specs), "test") + " of " + p.String()
	(&render.Log{OnNotice: p.OnNotice}).Notifyf(render.Ran, "%d of the %s, and compared %d with the base", len(p.specs)-left, total, p.compared)
	if left > 0 && p.mayAnswer() {
		p.sheet.Gaps = append(p.sheet.Gaps, effect.Gap{Text: fmt.Sprintf("%d of the %s did not run", left, total), Next: p.moreTime(t)})
	}
	if len(broken) > 0 && p.mayAnswer() {
		p.sheet.Gaps = append(p.sheet.Gaps, effect.Gap{
			Text: fmt.Sprintf("%d of the %s did not pass", len(broken), total), Details: p.describeBroken(broken),
			Next: "export the variables with which " + p.command() + " passes",
		})
	}
}

// describeBroken says why the first few specs did not pass. It leaves out new and edited ones, which the answer lists as guards.
func (p *tester) describeBroken(broken []*spec) (lines []string) {
	const maxDescribed = 3
	for _, s := range broken {
		if s.edit == unedited && len(lines) < maxDescribed {
			lines = append(lines, s.name+": "+cmp.Or(p.failureOf(s.runs[coverage.Head]), unfinished))
		}
	}
	return lines
}

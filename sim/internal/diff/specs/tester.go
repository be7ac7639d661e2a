package specs

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// A tester decides which tests of one binary run on which revision, and in which order.
type tester struct {
	*comparison
	*binary
	builder  *builder
	catalog  *catalog
	gaps     *gapRecorder
	compared int
}

// newTester returns nil if the tests of a binary do not matter to the change.
func newTester(c *comparison, b *binary) *tester {
	p := &tester{comparison: c, binary: b, builder: &builder{comparison: c, binary: b}}
	if !p.mayAnswer() && !slices.ContainsFunc(c.code.Tests, func(name string) bool { return path.Dir(name) == b.Dir }) {
		return nil
	}
	p.catalog = newCatalog(p.builder)
	if len(p.catalog.declared) == 0 {
		return nil
	}
	p.gaps = &gapRecorder{comparison: c, binary: b, builder: p.builder}
	return p
}

// mayAnswer reports whether the binary is a suite that links a changed function for which no difference is known. A fake
// that has changed along with the operator is not worth further runs.
func (p *tester) mayAnswer() bool {
	open, isFake := p.sheet.Unanswered(), func(f *coverage.ChangedFunction) bool { return p.module.ServesTests(f.File) }
	if slices.ContainsFunc(p.code.Functions, func(f *coverage.ChangedFunction) bool { return !isFake(f) }) && !p.isChosen {
		open = slices.DeleteFunc(open, isFake)
	}
	return (p.isChosen || p.IsSuite() && len(p.Suites) == 0) && slices.ContainsFunc(open, func(f *coverage.ChangedFunction) bool { return p.Imports[f.Package] })
}

// compare is the task of one binary.
func (p *tester) compare(t *loop.T) {
	if !p.mayAnswer() && !p.catalog.hasEdits() || !p.mayRun(t) {
		return
	}
	var err error
	if p.builder.suites[coverage.Head], err = p.builder.build(t.Context(), coverage.Head, nil); err != nil {
		p.gaps.failBuild(t, coverage.Head, err)
		return
	}
	p.builder.showProgress()
	if !p.catalog.list(t, p.gaps) {
		return
	}
	for size := firstBatch; p.gaps.skipped == "" && !t.Stopped(); size = min(3*size, firstBatch+len(p.catalog.specs)) {
		next := p.next(size)
		if len(next) == 0 {
			break
		}
		p.compareBatch(t, next)
	}
	if p.gaps.skipped == "" {
		p.failRequests(t)
		p.conclude(t)
	}
	if p.IsSuite() {
		p.spent += buildCost
	}
}

// mayRun reports whether the binary is to be built, and otherwise records the reason.
func (p *tester) mayRun(t *loop.T) bool {
	switch {
	case len(p.Suites) > 0 && !p.isChosen:
		p.gaps.exclude("--suites leaves out " + p.String())
	case p.IsEndToEnd() && !(p.isChosen && p.IsSuite()):
		p.gaps.skip(verdict.Passed, "are end-to-end tests", "if they need only envtest, "+p.choice())
	case !p.IsSuite() && !p.isChosen && !p.module.Linked[path.Join(p.module.Path, p.Dir)] && !slices.Contains(p.changedFolders(), p.Dir):
		advice := "if they need no cluster, " + p.choice() + ", and otherwise name the other packages with that flag"
		p.gaps.skip(verdict.Unfinished, "are neither an envtest suite nor in a package of the operator", advice, advice)
	case p.sandbox.OnRealEnvtest(filepath.Join(p.module.Dir, p.Dir)):
		p.gaps.skip(verdict.Passed, "need real envtest", "remove the package from realEnvtest in vmreplay.yaml")
	case p.NeedsCluster():
		p.gaps.skipExistingCluster()
	case t.Stopped() || !p.catalog.hasEdits() && !p.affordsUnedited():
		p.gaps.skipForTime(t)
	}
	return p.gaps.skipped == ""
}

// firstBatch is how many specs run first. Each batch is three times as large as the last, because the nearest specs often answer.
const firstBatch = 6

// next returns the nearest specs that are still worth a run.
func (p *tester) next(size int) []*spec {
	wantsAll, wantsEdited := p.mayAnswer() && p.affordsUnedited(), p.affords(2*budget) || size == firstBatch
	open := slices.DeleteFunc(slices.Clone(p.catalog.specs), func(s *spec) bool { return s.isDone || !wantsAll && (s.edit == unedited || !wantsEdited) })
	priority := containerPriorities(p.catalog.specs, p.code)
	slices.SortStableFunc(open, func(a, b *spec) int {
		return cmp.Or(cmp.Compare(b.edit, a.edit), priority[b.container]-priority[a.container], cmp.Compare(b.nearness, a.nearness))
	})
	for size < len(open) && open[size].edit != unedited {
		size++
	}
	return open[:min(size, len(open))]
}

// hasBase builds the base's binary when it is first needed.
func (p *tester) hasBase(t *loop.T) bool {
	if p.builder.suites[coverage.Base] == nil && p.gaps.skipped == "" {
		if err := p.builder.buildBase(t.Context()); err != nil {
			p.gaps.failBuild(t, coverage.Base, err)
		}
		p.builder.showProgress()
	}
	return p.gaps.skipped == ""
}

// compareBatch runs some specs on the working tree, and compares those that matter with the base. It finishes at least one
// spec or widens what one needs, and leaves those open whose runs an earlier spec has spoiled or prevented.
func (p *tester) compareBatch(t *loop.T, specs []*spec) {
	b := p.catalog.newBatch(specs)
	head := b.run(t, coverage.Head, 0)
	if !p.gaps.started(t, coverage.Head, head, p.catalog.runners) {
		return
	}
	defer func() {
		for _, s := range specs {
			s.widen(head)
		}
	}()
	begun := slices.DeleteFunc(slices.Clone(b.specs), func(s *spec) bool { return head.Test(s.name) == nil })
	if len(begun) == 0 {
		for _, s := range specs {
			s.isDone = true
		}
	}
	matter := slices.DeleteFunc(begun, func(s *spec) bool { return !s.takeHead(head) })
	if len(matter) == 0 || !p.hasBase(t) {
		return
	}
	matter = slices.DeleteFunc(matter, func(s *spec) bool { return !s.isOnBase() })
	if len(matter) == 0 {
		return
	}
	b = b.narrow(t, matter)
	base := b.run(t, coverage.Base, 0)
	if !p.gaps.started(t, coverage.Base, base, p.catalog.runners) {
		return
	}
	isSpoiled := false
	for i, s := range matter {
		if isSpoiled || i > 0 && base.Test(s.name) == nil {
			s.isDone = false
			continue
		}
		s.runs[coverage.Base] = base.partsOf(s)
		if b.compare(t, s) {
			p.compared++
		}
		// A failure leaves objects behind, and shifts the clock for the later specs.
		isSpoiled = s.state(coverage.Base) != s.state(coverage.Head) && slices.ContainsFunc(s.runs[coverage.Base], usesCluster)
	}
}

// conclude says what has run, and what was left out although it might have shown a difference.
func (p *tester) conclude(t *loop.T) {
	left := 0
	var broken []*spec
	for _, s := range p.catalog.specs {
		switch state := s.state(coverage.Head); {
		case !s.isDone && !s.isWidened || len(s.runs[coverage.Head]) == 0:
			left++
		case state == wire.Running || state == wire.Failed && s.state(coverage.Base) != wire.Passed:
			broken = append(broken, s)
		}
	}
	total := render.Plural(len(p.catalog.specs), "test") + " of " + p.String()
	(&render.Log{OnNotice: p.OnNotice}).Notifyf(render.Ran, "%d of the %s, and compared %d with the base", len(p.catalog.specs)-left, total, p.compared)
	if p.mayAnswer() {
		p.gaps.addLeftOut(t, left, total)
		p.gaps.addBroken(broken, total)
	}
}

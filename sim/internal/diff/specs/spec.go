package specs

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// A spec is what a run can select: a Ginkgo spec, or a top-level Go test with its subtests.
type spec struct {
	*declaration
	tester *tester
	name   string
	// needs are the specs that run first: the earlier ones of its Ordered container, or, if isWidened, of its file.
	needs     []*spec
	isWidened bool
	isDone    bool
	// runs holds its first run on each side, followed by those of its subtests.
	runs  [2][]*suite.TestRun
	flaky string
}

// list finds the specs of the working tree's binary, and reports whether that binary starts.
func (p *tester) list(t *loop.T) bool {
	findRunner(t, p)
	for _, d := range p.declared {
		if !d.isSpec && !d.runsSpecs {
			p.specs = append(p.specs, &spec{declaration: d, tester: p, name: d.title})
		}
	}
	if len(p.runners) == 0 {
		return true
	}
	c := dryRun(p.builder.suites[coverage.Head], p.Seed, p.runners[0])
	r := p.simulate(t, c)[0]
	if !p.started(t, coverage.Head, r) {
		return false
	}
	byName := map[string]*spec{}
	for _, listed := range r.Listed {
		d := p.declarationAt(c.Module.Relative(listed.Place))
		if d == nil {
			continue
		}
		if namesake := byName[listed.Name]; namesake == nil {
			byName[listed.Name] = &spec{declaration: d, tester: p, name: listed.Name}
			p.specs = append(p.specs, byName[listed.Name])
		} else if d.edit > namesake.edit {
			namesake.declaration = d
		}
	}
	for _, group := range r.Order {
		var earlier []*spec
		for _, name := range group {
			if s := byName[name]; s != nil {
				s.needs, earlier = slices.Clip(earlier), append(earlier, s)
			}
		}
	}
	return true
}

// declarationAt returns the declaration of the spec at a file and line, or nil if another binary owns the file. A spec that a
// helper makes gets a declaration without source.
func (p *tester) declarationAt(place string) *declaration {
	file, number, _ := strings.Cut(place, ".go:")
	line, _ := strconv.Atoi(number) // without a line, no declaration matches
	file += ".go"
	if i := slices.IndexFunc(p.declared, func(d *declaration) bool { return d.isSpec && d.file == file && d.first <= line && line <= d.last }); i >= 0 {
		return p.declared[i]
	}
	if !p.Owns[file] && slices.ContainsFunc(p.Tests, func(f *source.ModuleFile) bool { return f.Name == file }) {
		return nil
	}
	return &declaration{isSpec: true, file: file, first: line}
}

// state returns wire.Skipped for a spec that has not begun on a side, and wire.Running for one that has not ended.
func (s *spec) state(side coverage.Side) wire.TestState { return stateOf(s.runs[side]...) }

func stateOf(parts ...*suite.TestRun) wire.TestState {
	switch {
	case len(parts) == 0:
		return wire.Skipped
	case slices.ContainsFunc(parts, func(part *suite.TestRun) bool { return part.Failure != nil }):
		return wire.Failed
	case parts[0].State == wire.Paused:
		return wire.Running
	}
	return parts[0].State
}

// isOnBase reports whether the base's binary has the same test. Otherwise the two sides would get different inputs.
func (s *spec) isOnBase() bool { return s.own == nil || s.isAmong(s.tester.builder.onBase) }

// takeHead records a run on the working tree, and reports whether the spec is to run on the base.
func (s *spec) takeHead(r *run) bool {
	p := s.tester
	s.runs[coverage.Head], s.isDone = r.partsOf(s), true
	if s.edit == isNew && s.state(coverage.Head) == wire.Passed && !slices.Contains(p.added, s) {
		p.added = append(p.added, s)
	}
	matters := s.edit != unedited && s.state(coverage.Head) == wire.Passed
	for _, part := range s.runs[coverage.Head] {
		if usesCluster(part) {
			p.sheet.AddSpecRun(coverage.Head, part.Blocks)
		}
		matters = matters || (usesCluster(part) || part.Failure != nil) && p.code.MayReach(part.Blocks)
	}
	return matters
}

// widen opens a spec again that has failed in a run and has not passed on the base, because it may rely on the earlier specs
// of its file. It does so once, and only if those specs are cheap, judging by that run.
func (s *spec) widen(r *run) {
	if s.isWidened || !s.isDone || s.state(coverage.Head) != wire.Failed || s.state(coverage.Base) == wire.Passed {
		return
	}
	all := s.tester.specs
	earlier := slices.DeleteFunc(slices.Clone(all[:slices.Index(all, s)]), func(other *spec) bool { return other.file != s.file })
	isCheap := len(s.tester.Suites) > 0 || r.Operations*len(earlier) <= budget/2*len(r.Tests)
	if isCheap && slices.ContainsFunc(earlier, func(other *spec) bool { return r.Test(other.name) == nil }) {
		s.needs, s.isWidened, s.isDone = slices.Concat(s.needs, earlier), true, false
	}
}

// usesCluster reports whether a test shows more than its own verdict.
func usesCluster(r *suite.TestRun) bool { return r.Trace != nil }

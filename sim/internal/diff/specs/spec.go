package specs

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A spec is what a run can select: a Ginkgo spec, or a top-level Go test with its subtests.
type spec struct {
	*declaration
	catalog *catalog
	name    string
	// needs are the specs that run first: the earlier ones of its Ordered container, or, if isWidened, of its file.
	needs     []*spec
	isWidened bool
	isDone    bool
	// runs holds its first run on each side, followed by those of its subtests.
	runs  [2][]*suite.TestRun
	flaky string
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
func (s *spec) isOnBase() bool { return s.own == nil || s.isAmong(s.catalog.builder.onBase) }

// takeHead records a run on the working tree, and reports whether the spec is to run on the base.
func (s *spec) takeHead(r *run) bool {
	c := s.catalog
	s.runs[coverage.Head], s.isDone = r.partsOf(s), true
	if s.edit == isNew && s.state(coverage.Head) == wire.Passed && !slices.Contains(c.added, s) {
		c.added = append(c.added, s)
	}
	matters := s.edit != unedited && s.state(coverage.Head) == wire.Passed
	for _, part := range s.runs[coverage.Head] {
		if usesCluster(part) {
			c.sheet.AddSpecRun(coverage.Head, part.Blocks)
		}
		matters = matters || (usesCluster(part) || part.Failure != nil) && c.code.MayReach(part.Blocks)
	}
	return matters
}

// widen opens a spec again that has failed in a run and has not passed on the base, because it may rely on the earlier specs
// of its file. It does so once, and only if those specs are cheap, judging by that run.
func (s *spec) widen(r *run) {
	if s.isWidened || !s.isDone || s.state(coverage.Head) != wire.Failed || s.state(coverage.Base) == wire.Passed {
		return
	}
	all := s.catalog.specs
	earlier := slices.DeleteFunc(slices.Clone(all[:slices.Index(all, s)]), func(other *spec) bool { return other.file != s.file })
	isCheap := len(s.catalog.Suites) > 0 || r.Operations*len(earlier) <= budget/2*len(r.Tests)
	if isCheap && slices.ContainsFunc(earlier, func(other *spec) bool { return r.Test(other.name) == nil }) {
		s.needs, s.isWidened, s.isDone = slices.Concat(s.needs, earlier), true, false
	}
}

// usesCluster reports whether a test shows more than its own verdict.
func usesCluster(r *suite.TestRun) bool { return r.Trace != nil }

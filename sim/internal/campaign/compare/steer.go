package compare

import (
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/store/revision"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
)

const (
	// maxTargets bounds the changed blocks that steer a search. A larger change is best served by the usual order.
	maxTargets = 100
	// maxSteeredFields bounds the fields that get histories of their own.
	maxSteeredFields = 8
)

// A steering makes a search begin with the histories that reach changed lines. It leaves out no history, because a
// change can also affect a history that seems to be far from it.
//
// Suppose that a change is below "if app.Spec.TLS != nil". The kind whose creation comes to that condition goes first.
// Its next histories set and remove spec.tls, and the one that reaches the change is the first to get faults.
type steering struct {
	pipeline *pipeline.Pipeline
	// targets are the changed blocks, and missed those of them that no history has reached.
	targets, missed []*coverage.Target
	// steered holds the fields that have got histories of their own.
	steered map[sampleField]bool
}

type sampleField struct {
	sample *discover.Sample
	path   string
}

// newSteering returns the steering for a pipeline whose samples have been chosen.
func newSteering(p *pipeline.Pipeline, changed revision.Lines) *steering {
	module := p.Subject.Module()
	targets := p.Subject.Code().Targets(func(path string, first, last int) bool {
		return changed.Touches(filepath.Join(module, path), first, last)
	}, maxTargets)
	s := &steering{pipeline: p, targets: targets, missed: slices.Clone(targets), steered: map[sampleField]bool{}}
	for _, a := range p.Chooser.Attempts {
		if a.Result != nil {
			s.reach(a.Result)
		}
	}
	return s
}

// reach takes note of a run, and reports whether it is the first to reach some changed block.
func (s *steering) reach(r *simrun.Result) bool {
	before := len(s.missed)
	s.missed = slices.DeleteFunc(s.missed, func(t *coverage.Target) bool { return t.Ran(r.Blocks) })
	return len(s.missed) < before
}

// observe chooses the next histories after the run r of a history.
func (s *steering) observe(sc *workload.Scenario, r *simrun.Result) {
	histories := s.pipeline.Histories.Of(sc)
	if histories == nil || !sc.Checks.Oracles { // a survey of fields is not searched for faults
		return
	}
	subject := histories.Subject
	if len(sc.History.Initial)+len(sc.History.Steps) == 0 {
		subject.Late = len(s.targets) > 0 && !slices.ContainsFunc(s.targets, func(t *coverage.Target) bool { return s.comesNearest(t, r) })
	}
	if s.reach(r) {
		subject.Novel.Favour(sc.History)
	}
	for _, t := range s.missed {
		for _, path := range coverage.BlockingFields(t.Blocker(r.Blocks)) {
			if field := (sampleField{sc.Sample, path}); !s.steered[field] && len(s.steered) < maxSteeredFields {
				s.steered[field] = true
				subject.EditBesides(path)
			}
		}
	}
}

// comesNearest reports whether a run comes as near to a target as the creation of any sample does.
func (s *steering) comesNearest(t *coverage.Target, r *simrun.Result) bool {
	own, leads := t.Distance(r.Blocks)
	for _, a := range s.pipeline.Chooser.Attempts {
		if a.Result == nil {
			continue
		}
		if other, itLeads := t.Distance(a.Result.Blocks); itLeads && other < own {
			return false
		}
	}
	return leads
}

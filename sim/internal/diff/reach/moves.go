package reach

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/search/directed"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// A move returns a plan that extends a trial. Most moves are never made, so a move validates its changes only when it is called.
type move func() plan

const (
	// pointsForClue go to a move that varies exactly what the code names. The points of all moves are on this scale.
	pointsForClue = 20
	// costOfOtherKind is taken from all moves of a sample if the code names the kind of another sample instead.
	costOfOtherKind = 10
)

// A proposer lists the moves of one lead.
type proposer struct {
	*coverage.Clues
	lead    *lead
	from    plan
	subject *subject
	// handicap is taken from the points of each move.
	handicap float64
}

// open lists the moves of a lead.
func (s *search) open(t *loop.T, l *lead) {
	l.Opened = true
	p := &proposer{Clues: l.clues(), lead: l, from: l.from.plan, subject: l.sample.subject()}
	if l.injects {
		if len(p.Calls) == 0 {
			return
		}
		trace := s.withStacks(t, l.from, l.side).Trace
		if l.rank == 0 || l.from.sendsNewRequest(trace, p.Calls) {
			p.faults(trace, s.otherFailures(l))
		}
		return
	}
	for _, other := range s.samples {
		p.handicap = max(p.handicap, costOfOtherKind*(p.ofKind(other.kind)-p.ofKind(l.sample.kind)))
	}
	p.fields()
	p.otherSamples()
	p.switches(s.switches())
	p.actions(l.from.scene())
	p.objects(l.from.scene())
}

func (p *proposer) add(points float64, feature string, m move) {
	p.lead.Candidates = append(p.lead.Candidates, directed.UntriedMove[move]{Move: m, Feature: feature, Points: points - p.handicap})
}

func (p *proposer) addPlan(points float64, feature string, next plan) {
	p.add(points, feature, func() plan { return next })
}

// ofKind returns how closely the code deals with a kind. The kind's own name says more than a longer name that contains it.
func (p *proposer) ofKind(kind string) float64 {
	return max(p.Names[strings.ToLower(kind)], 0.8*p.Names.Containing(kind))
}

// ofUpdates returns how closely the code deals with two versions of something, which a creation alone does not have.
func (p *proposer) ofUpdates() float64 {
	return p.Names.Containing("update", "equal", "changed", "existing", "generation")
}

// strongWeight is the weight from which a constant is worth a run as the value of an input.
const strongWeight = 0.5

// constants returns the first few texts with which the code may compare a value. Messages and formats are left out.
func (p *proposer) constants() (all []string) {
	const few = 3
	for _, text := range p.Texts.Sorted() {
		if len(all) < few && p.Texts[text] >= strongWeight && !strings.ContainsAny(text, " %/\n") && p.Variables[text]+p.Flags[text] == 0 {
			all = append(all, text)
		}
	}
	return all
}

package conformance

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// lags are how far one watch of a busy server can be behind the others.
var lags = []time.Duration{20 * time.Millisecond, 100 * time.Millisecond}

// overtaken looks for the watch that explains how a real run went: were it behind the
// others, the simulated run would end in just that way. A real server keeps no order
// between two watches, and nothing can make it. "" means that no watch explains it.
func (p *play) overtaken(t *testing.T, theirs outcome) string {
	t.Helper()
	for _, lag := range lags {
		for _, watch := range p.watches() {
			if len(parted(theirs, p.lagging(t, watch, lag))) == 0 {
				return fmt.Sprintf("%s sees each %s %s late", watch.Process, watch.Kind, lag)
			}
		}
	}
	return ""
}

// lagging is how the simulated run ends with a watch behind. The story stays as it is: other plays have it, too.
func (p *play) lagging(t *testing.T, watch story.InformerClock, lag time.Duration) outcome {
	t.Helper()
	late, told := *p.story, *p.story.Scenario
	watch.Lag = &lag
	told.Informers, late.Scenario = []story.InformerClock{watch}, &told
	return outcomeOf(sim.Run(t, &late, p.variant, sim.Options{Seed: 1}))
}

// watches are those that had news in the simulated run.
func (p *play) watches() []story.InformerClock {
	var all []story.InformerClock
	for i := range p.simulated.Trace.Steps {
		point := p.simulated.Trace.Steps[i].Point
		watch := story.InformerClock{Process: point.Process, Kind: point.Kind}
		if point.Verb == engine.VerbDeliver && !slices.Contains(all, watch) {
			all = append(all, watch)
		}
	}
	return all
}

// judge plays on a real server, and says where that parts from the simulation. A run that
// is the simulated one with a watch behind is told as such, and played once more: that one
// has to be the undisturbed run, so chance explains nothing that a real server does as a rule.
func (p *play) judge(t *testing.T, live func() (outcome, error)) (found []difference, overtaken string) {
	t.Helper()
	theirs, err := live()
	if err == nil && len(parted(theirs, outcomeOf(p.simulated))) > 0 {
		if overtaken = p.overtaken(t, theirs); overtaken != "" {
			theirs, err = live()
		}
	}
	if err != nil {
		return []difference{{path: "the run", real: err.Error(), simulated: "ended"}}, overtaken
	}
	return parted(theirs, outcomeOf(p.simulated)), overtaken
}

// TestJudge: a real run may differ only as the simulation says it does, and only once.
func TestJudge(t *testing.T) {
	p := named(t, "kube-ovn/restart-in-target-ready/none")
	usual, raced := outcomeOf(p.simulated), p.lagging(t, story.InformerClock{Process: "kube-ovn-controller", Kind: "Pod"}, 50*time.Millisecond)
	unknown := raced
	unknown.failed = []string{"options-hold"}
	for _, c := range []struct {
		name              string
		runs              []outcome
		agrees, overtaken bool
	}{
		{"as simulated", []outcome{usual}, true, false},
		{"a race, and then as simulated", []outcome{raced, usual}, true, true},
		{"a race twice", []outcome{raced, raced}, false, true},
		{"what no late watch does", []outcome{unknown}, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			played := 0
			found, overtaken := p.judge(t, func() (outcome, error) { played++; return c.runs[played-1], nil })
			if played != len(c.runs) || (len(found) == 0) != c.agrees || (overtaken != "") != c.overtaken {
				t.Errorf("want %+v, found %d runs, %d differences and %q", c.name, played, len(found), overtaken)
			}
			if len(p.story.Informers) > 0 {
				t.Errorf("want the story as it is written for the next real run, found %v in it", p.story.Informers)
			}
		})
	}
}

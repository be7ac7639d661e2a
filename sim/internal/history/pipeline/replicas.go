package pipeline

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/packs"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
)

// unknownLease stands for the operator's Lease in the run that shows which one it takes.
const unknownLease = "default/unknown"

// searchReplicas searches one of the passing scenarios again with two replicas, if the operator
// elects a leader. One scenario and the quick pass are enough, because all controllers of a program
// share its election, and a search begins with the ways to lose a Lease.
func (s *search) searchReplicas(t *loop.T) error {
	single := s.busiest(s.passing)
	if single == nil || t.Stopped() {
		return nil
	}
	sc, err := s.replicate(t, single)
	if sc == nil {
		return err
	}
	runs, err := s.FaultFree.Run(t, sc, campaign.Conditions{Seeds: 2})
	if runs.Traces == nil {
		s.skipReplicas(sc, runs)
		return err
	}
	s.Log.Notifyf(render.Ran, "%s: %d steps, two replicas compete for the Lease %s", sc.Name, len(runs.Traces[0].Steps), sc.Election.Lease)
	s.Triage.Passed(s.NewReport(sc), runs.Last)
	if err := s.Folders.ExportScenario(sc); err != nil {
		return err
	}
	return s.Searcher.SearchAsLearned(t, sc)
}

// busiest returns a scenario that gives the operator work twice, such as a creation and then a deletion, or nil. A
// leader can then lose its Lease during the first piece of work, and the second shows whether the leader has stopped.
func (s *search) busiest(passing []*history.Scenario) *history.Scenario {
	preferred := []func(*history.Scenario) bool{history.EndsWith[action.Recreate], history.EndsWith[action.Delete], history.EndsWith[action.Edit]}
	for _, worksTwice := range preferred {
		for _, sc := range passing {
			if worksTwice(sc) && !s.Subject.Idle[sc.Sample] && sc.Sample.Process() == discover.ProgramName {
				return sc
			}
		}
	}
	return nil
}

// replicate returns the scenario with two replicas, or nil if a run shows no leader election.
func (s *search) replicate(t *loop.T, single *history.Scenario) (*history.Scenario, error) {
	if !s.Subject.Operator.ElectionTurnedOff {
		alone, err := s.FaultFree.Run(t, single, campaign.Conditions{Seeds: 1})
		if alone.Traces == nil || state.Taken(alone.Traces[0], discover.ProgramName) == "" {
			return nil, err
		}
	}
	sc := single.Replicated(unknownLease, nil, nil)
	both, err := s.FaultFree.Run(t, sc, campaign.Conditions{Seeds: 1})
	if both.Traces == nil {
		s.skipReplicas(sc, both)
		return nil, err
	}
	run := both.Traces[0]
	first, second := state.Taken(run, history.ReplicaNames[0]), state.Taken(run, history.ReplicaNames[1])
	if (first == "") == (second == "") {
		if first != "" {
			s.Subject.Skip(sc, "both replicas hold a Lease, so they elect no leader")
		}
		return nil, nil
	}
	key := cmp.Or(first, second)
	return single.Replicated(key, leaderKinds(run, key), packs.Simulator().Catalog().Kinds), nil
}

// skipReplicas reports that two replicas fail without faults. That is no finding: the likely cause is
// that a simulated pod lacks something that tells real replicas apart.
func (s *search) skipReplicas(sc *history.Scenario, runs campaign.Series) {
	if runs.Last != nil && !s.Scope.Interrupted() {
		s.Subject.Skip(sc, "with leader election and two replicas, the run without faults does not pass: "+cmp.Or(strings.Join(runs.Last.Failed(), ", "), string(runs.Last.Status)))
	}
}

// leaderKinds returns the kinds that only the leader may write. The leader writes them after the user's first action,
// and no replica writes them earlier or without the Lease. That leaves out certificates, and what webhooks write.
func leaderKinds(run *engine.Trace, key string) []string {
	election := state.BeginElection(run, key, history.ReplicaNames)
	led, exempt, userActed := map[string]bool{}, map[string]bool{}, false
	for i := range run.Steps {
		step := &run.Steps[i]
		userActed = userActed || step.Point.Process == engine.User
		for _, c := range step.Changes {
			switch {
			case !slices.Contains(history.ReplicaNames, step.Point.Process) || check.Heartbeat(c.Ref, nil):
			case step.Point.Process == election.Holder && userActed:
				led[c.Ref.Kind] = true
			default:
				exempt[c.Ref.Kind] = true
			}
		}
		election.Observe(step)
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(led)), func(kind string) bool { return exempt[kind] })
}

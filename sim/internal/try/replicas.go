package try

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/discover"
	"github.com/vmreplay/vmreplay/sim/internal/lease"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/packs"
	"github.com/vmreplay/vmreplay/sim/story/check"
)

// unknownLease stands for the operator's Lease in the run that shows which one it takes.
const unknownLease = "default/unknown"

// searchReplicas searches one of the passing scenarios again with two replicas, if the operator
// elects a leader. One scenario and the quick pass are enough, because all controllers of a program
// share its election, and a search begins with the ways to lose a Lease.
func (s *session) searchReplicas(passing []*workload.Scenario) error {
	single := s.busiest(passing)
	if single == nil || s.interrupted() {
		return nil
	}
	sc, err := s.replicate(single)
	if sc == nil {
		return err
	}
	runs, err := s.runFaultFree(sc, conditions{seeds: 2})
	if runs.traces == nil {
		s.skipReplicas(sc, runs)
		return err
	}
	s.notifyf(Ran, "%s: %d steps, two replicas compete for the Lease %s", sc.Name, len(runs.traces[0].Steps), sc.Election.Lease)
	s.findings.ran(s.newReport(sc), s.pageRuns(runs.last))
	if err := s.exportScenario(sc); err != nil {
		return err
	}
	return s.searchGenerated(min(s.budget, quickBudget), sc)
}

// busiest returns a scenario that gives the operator work twice, or nil. A leader can then lose its
// Lease the first time, and show the second time whether it has stopped.
func (s *session) busiest(passing []*workload.Scenario) *workload.Scenario {
	preferred := []func(*workload.Scenario) bool{workload.EndsWith[workload.Recreate], workload.EndsWith[workload.Delete], workload.EndsWith[workload.Edit]}
	for _, worksTwice := range preferred {
		for _, sc := range passing {
			if worksTwice(sc) && !s.idle[sc.Sample] && sc.Sample.Process() == discover.ProgramName {
				return sc
			}
		}
	}
	return nil
}

// replicate returns the scenario with two replicas, or nil if a run shows no leader election.
func (s *session) replicate(single *workload.Scenario) (*workload.Scenario, error) {
	if !s.operator.ElectionTurnedOff {
		alone, err := s.runFaultFree(single, conditions{seeds: 1})
		if alone.traces == nil || lease.Taken(alone.traces[0], discover.ProgramName) == "" {
			return nil, err
		}
	}
	sc := single.Replicated(unknownLease, nil, nil)
	both, err := s.runFaultFree(sc, conditions{seeds: 1})
	if both.traces == nil {
		s.skipReplicas(sc, both)
		return nil, err
	}
	run := both.traces[0]
	first, second := lease.Taken(run, workload.ReplicaNames[0]), lease.Taken(run, workload.ReplicaNames[1])
	if (first == "") == (second == "") {
		if first != "" {
			s.skip(sc, "both replicas hold a Lease, so they elect no leader")
		}
		return nil, nil
	}
	key := cmp.Or(first, second)
	return single.Replicated(key, leaderKinds(run, key), packs.Simulator().Catalog().Kinds), nil
}

// skipReplicas reports that two replicas fail without faults. That is no finding: the likely cause is
// that a simulated pod lacks something that tells real replicas apart.
func (s *session) skipReplicas(sc *workload.Scenario, runs series) {
	if runs.last != nil && !s.interrupted() {
		s.skip(sc, "with leader election and two replicas, the run without faults does not pass: "+cmp.Or(strings.Join(runs.last.Failed(), ", "), string(runs.last.Status)))
	}
}

// leaderKinds returns the kinds that the leader writes once the user has acted, and that no replica
// writes without the Lease or before that. This leaves out certificates, and what webhooks write.
func leaderKinds(run *engine.Trace, key string) []string {
	election := lease.Begin(run, key, workload.ReplicaNames)
	led, exempt, userActed := map[string]bool{}, map[string]bool{}, false
	for i := range run.Steps {
		step := &run.Steps[i]
		userActed = userActed || step.Point.Process == engine.User
		for _, c := range step.Changes {
			switch {
			case !slices.Contains(workload.ReplicaNames, step.Point.Process) || check.Heartbeat(c.Ref, nil):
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

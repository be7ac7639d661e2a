package history

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
)

// ReplicaNames are the operator's processes in a scenario with two replicas.
var ReplicaNames = []string{discover.ProgramName, discover.ProgramName + "-2"}

// Replicas describes the leader election of a scenario with two replicas of the operator.
type Replicas struct {
	// Lease is the key of the Lease that the replicas compete for.
	Lease string
	// Kinds are the kinds that only the leader writes. Without any, the election is not checked.
	Kinds []string
}

// Replicated returns a copy of the scenario with two replicas of the operator. kinds are named as in
// a trace, and known are the kinds that every scenario has.
func (s *Scenario) Replicated(lease string, kinds []string, known []expr.Kind) *Scenario {
	twin := *s
	twin.Name, twin.Election = s.Name+"-replicated", &Replicas{Lease: lease}
	for _, kind := range kinds {
		twin.Election.Kinds = append(twin.Election.Kinds, s.qualify(kind, known))
	}
	return &twin
}

// settings returns given.settings. As in a production cluster, the API server has several replicas
// and answers in protobuf, and the operator's client-go decides whether to stream its lists.
func (s *Scenario) settings() map[string]any {
	settings := map[string]any{scenario.FrontEnds: 2, scenario.StreamedLists: true, simulator.ProtobufSetting: true}
	if s.Election != nil || s.Period > 0 { // the checks of an election and of a cron schedule depend on punctual timers
		settings[simulator.SkipPollsSetting] = false
	} else if _, stated := s.Operator.ProjectSettings[simulator.SkipPollsSetting]; !stated {
		settings[simulator.SkipPollsSetting] = true
	}
	if s.Slow {
		settings["kube-apiserver.latency"] = "1s"
	}
	if s.Sample.PodsFinish {
		settings["kubelet.podsFinish"] = true
	}
	return settings
}

// withReplicas adds the election, if any, to the operator's entry under controllers.
func (s *Scenario) withReplicas(own map[string]any) map[string]any {
	if s.Election != nil {
		own["replicas"], own["leaderElection"] = len(ReplicaNames), s.Election.Lease
	}
	return own
}

// withLeaderChecks returns the checks of a scenario with two replicas: a former leader stops, and its
// successor finishes the work. The other checks would repeat the findings of the scenario with one
// replica. With one replica it returns all.
func (s *Scenario) withLeaderChecks(all []map[string]any) []map[string]any {
	if s.Election == nil {
		return all
	}
	all = slices.DeleteFunc(all, func(entry map[string]any) bool { return entry["name"] != oracle.SameEnd })
	if len(s.Election.Kinds) == 0 {
		return all
	}
	return slices.Insert(all, 0, map[string]any{"name": oracle.OldLeaderStops, "leaderStops": s.Election.Lease, "kinds": s.Election.Kinds})
}

// describeReplicas extends the description of a scenario with two replicas.
func (s *Scenario) describeReplicas(text string) string {
	if s.Election == nil {
		return text
	}
	return strings.TrimSuffix(text, ".") + ", while two replicas of the operator elect a leader."
}

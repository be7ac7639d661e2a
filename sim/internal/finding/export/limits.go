package export

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// findLimits records what the steps need of a cluster. A rehearsal finds out whether envtest shows the bug, but not
// whether a fix would pass there. That takes these rules.
func (p *planner) findLimits() {
	lacks := func(what, why string) {
		p.noSpec = cmp.Or(p.noSpec, fmt.Errorf("envtest has no %s, and %s: export a script instead", what, why))
	}
	for _, s := range p.steps {
		switch {
		case s.verb == create && s.kind == "Secret":
			p.notes = append(p.notes, fmt.Sprintf("This file holds the data of %s: read it before you publish it.", s.object))
		case s.verb != remove:
		case s.selector != "":
			lacks("workload controllers", "the finding deletes objects by their labels")
		case s.kind == "Namespace":
			lacks("namespace controller", "the finding deletes a namespace")
		case s.propagation == "Foreground" || s.propagation == "Orphan":
			lacks("garbage collector", "the finding has a deletion with the policy "+s.propagation)
		case p.difference.Change == state.Extra && p.difference.Field == "":
			lacks("garbage collector", fmt.Sprintf("a fix may leave it to that to delete %s", p.want.object))
		}
	}
	isStuckPod := func(d state.Difference) bool { return d.Change == state.Stuck && d.Field == "" }
	isStatus := state.IsStatus(p.difference.Field) && oracle.TraitsOf(p.violation.Oracle).Harm != oracle.WrongStatus
	switch {
	case p.needsExpansion:
		lacks("volumes", "only a bound claim may grow")
		p.notes = append(p.notes, "The claim's StorageClass must allow expansion, which the default class of kind does not.")
	case slices.ContainsFunc(p.violation.Differences, isStuckPod), p.difference.Change == oracle.FalselyReady, p.difference.Change == oracle.Miscounted:
		lacks("scheduler, kubelet or workload controllers", "the finding is about the state of pods")
	case isStatus && slices.ContainsFunc(p.ledger.Objects, func(o *state.Object) bool { return o.Ref.Kind == "Pod" }):
		lacks("scheduler, kubelet or workload controllers", "the expected status is that of an object whose pods run")
	}
	if slices.ContainsFunc(p.Scenario.Given.Objects, func(o scenario.Object) bool { return jsonobj.Field(o.Content, "webhooks") != nil }) {
		p.notes = append(p.notes, "The simulation ran the operator with its webhooks.")
	}
}

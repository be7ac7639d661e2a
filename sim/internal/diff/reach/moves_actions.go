package reach

import (
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// An action gets up to pointsForSubject if the code deals with what the action affects. The rest of its points say how often
// such an action matters anyway.
const pointsForSubject = 12

// actions proposes what the user, the cluster and the operator's process can do next.
func (p *proposer) actions(sc *scene) {
	add := func(usual, weight float64, name string, actions ...action.Action) {
		p.addPlan(usual+pointsForSubject*weight, name, p.from.then(actions...))
	}
	deletion := max(p.Names.Containing("deletion", "finaliz"), 0.8*p.Names.Containing("delete", "cleanup"))
	add(10, deletion, "delete", action.Delete{})
	add(5, deletion, "delete held", action.DeleteHeld{})
	// The first restart lets the operator finish any work that is left, whose events would reveal the deletion.
	p.addPlan(8+pointsForSubject*deletion, "delete while down", p.from.then(action.Restart{}).continued(action.Step{Action: action.Delete{}, Down: true}))
	add(10, p.ofStartUp(), "restart", action.Restart{})
	p.add(9+pointsForSubject*0.75*p.ofUpdates(), "edit", func() plan { return p.from.edited(action.OrdinaryChanges(p.subject.Subject)...) })

	lists, taken := p.Names.Containing("list", "selector"), action.ChildNames(&sc.Subject)
	add(7, 0.8*lists, "peer", action.CreatePeer{Taken: taken}, action.DeletePeer{})
	if jsonobj.String(sc.Manifest, "metadata", "namespace") != "" {
		add(6, 0.8*max(lists, p.Names.Containing("clusterrole"), 0.8*p.Fields["namespace"]), "namesake", action.CreatePeer{Namesake: true}, action.DeletePeer{})
	}
	if loss, possible := action.LossOfPods(&sc.Subject); possible {
		readiness := max(p.Names.Containing("ready", "available", "phase", "condition"), 0.8*p.Fields["status"])
		add(8, readiness, "lose pods", loss)
		p.add(4+pointsForSubject*readiness, "edit unready", func() plan {
			return p.from.then(action.EditUnready{Loss: loss, Changes: action.OrdinaryChanges(p.subject.Subject)})
		})
	}
	for _, proposal := range sc.Proposals() {
		p.proposal(sc, proposal, deletion)
	}
}

// ofStartUp is high for code that runs outside of the controllers. Such code often sees existing objects only after a restart.
func (p *proposer) ofStartUp() float64 {
	if p.lead.blocks[0].IsReconcileCode() {
		return 0
	}
	return strongWeight
}

// proposal adds a history that the search of try would run too.
func (p *proposer) proposal(sc *scene, proposal action.Proposal, deletion float64) {
	if len(proposal.Steps) == 0 {
		return
	}
	script, weight := proposal.Script(&sc.Target), 0.0
	for _, v := range script.Varied {
		kind, _, _ := strings.Cut(v.Input, " ")
		weight = max(weight, p.ofKind(kind))
	}
	switch proposal.Steps[0].Action.(type) {
	case action.Wait:
		weight = max(p.Names["time"], p.Names.Containing("expir", "duration"))
	case action.FailPod, action.EvictPod:
		weight = p.ofKind("Pod")
	case action.LoseNode, action.DrainNode:
		weight = 0.8 * p.ofKind("Node")
	case action.Recreate:
		weight = deletion
	}
	if script.Final() == nil {
		weight = (weight + deletion) / 2
	}
	points := 6 - 3*float64(proposal.Priority)/float64(action.Rare) + pointsForSubject*weight
	p.addPlan(points, script.Name, p.from.continued(proposal.Steps...))
	if proposal.Racy {
		for _, h := range sc.OtherTimings(proposal.History) {
			p.addPlan(points-3, script.Name, p.from.continued(h.Steps...))
		}
	}
}

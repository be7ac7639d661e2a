package tasktest_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/upgrade"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/looptest"
)

var webDeployment, webReplicaSet, webPod = refOf("Deployment", "web"), refOf("ReplicaSet", "web-1"), refOf("Pod", "web-1-a")

// The calls from which the new release writes the Deployment.
var deployCallers = []string{"main.go:12 deploy"}

// deploymentWith returns the Deployment whose pods have a label.
func deploymentWith(tier string) map[string]any {
	return object(webDeployment, "spec", map[string]any{"template": map[string]any{"metadata": map[string]any{"labels": map[string]any{"tier": tier}}}})
}

// deploy creates the Shop, and lets a process create a Deployment for it, which gets one running pod.
func deploy(r *looptest.ScriptedRun, process, tier string) {
	controlled := func(ref, owner engine.Ref, status map[string]any) {
		content := object(ref, "status", status)
		content["metadata"].(map[string]any)["ownerReferences"] = []any{map[string]any{"kind": owner.Kind, "name": owner.Name, "uid": owner.String(), "controller": true}}
		r.Write("kube-controller-manager", "create", ref, content)
	}
	r.Write(engine.User, "create", shop, object(shop, "spec", nil))
	r.Write(process, "create", webDeployment, deploymentWith(tier))
	controlled(webReplicaSet, webDeployment, nil)
	controlled(webPod, webReplicaSet, map[string]any{"phase": "Running"})
}

// hazardsOf describes the hazards of a takeover from an operator that labels the pods "old". next is what the new release
// does then, and fresh what it does in a fresh installation.
func hazardsOf(t *testing.T, converged bool, next, fresh func(*looptest.ScriptedRun)) (all []string) {
	t.Helper()
	u := &upgrade.UpgradeTest{Control: succession(harmless), Known: func(string) bool { return false }}
	u.Change.Load = func(at upgrade.Takeover) (loop.World, error) {
		return &looptest.ScriptedWorld{Scenario: scenarioOf(upgrade.OldPrefix+operator, operator), Script: func(r *looptest.ScriptedRun) {
			deploy(r, upgrade.OldPrefix+operator, "old")
			r.WaitUntil(at.Last())
			next(r)
			harmless(r, at)
		}}, nil
	}
	u.Change.Fresh = func(upgrade.Takeover) []loop.Case {
		w := &looptest.ScriptedWorld{Scenario: scenarioOf(operator), Script: fresh}
		return []loop.Case{{World: w, Seed: 1}, {World: w, Seed: 2}}
	}
	looptest.Do(t, 1, func(task *loop.T) {
		o, err := u.Run(task, takeover, converged)
		task.Check(err)
		for _, h := range o.Hazards {
			all = append(all, string(h.Type)+" "+h.Field, h.Title, strings.Join(h.Effect, "; "), strings.Join(h.Cause, "; "))
			for _, frame := range h.Callers {
				all = append(all, frame.String())
			}
		}
	})
	return all
}

func TestAnUpgradeThatReplacesPods(t *testing.T) {
	fresh := func(r *looptest.ScriptedRun) { deploy(r, operator, "new") }
	relabel := func(r *looptest.ScriptedRun) {
		r.Write(operator, "update", webDeployment, deploymentWith("new"), deployCallers...)
		r.Write("kube-controller-manager", "delete", webPod, nil)
	}
	wantEqual(t, []string{
		"pods-restart spec.template.metadata.labels",
		"The upgrade restarts the pods of Deployment web",
		"it replaces 1 running pod, though the user changed nothing",
		"the new version changes spec.template.metadata.labels.tier",
		deployCallers[0],
	}, hazardsOf(t, true, relabel, fresh))

	t.Run("is no hazard while the old operator still works", func(t *testing.T) {
		wantEqual(t, nil, hazardsOf(t, false, relabel, fresh))
	})
}

func TestAnUpgradeWhoseWriteIsRefused(t *testing.T) {
	fresh := func(r *looptest.ScriptedRun) { deploy(r, operator, "new") }
	refused := func(r *looptest.ScriptedRun) {
		r.Get(operator, webDeployment) // a step that changes nothing
		step := &r.Result.Trace.Steps[len(r.Result.Trace.Steps)-1]
		step.Point.Verb, step.Outcome = "update", "422 Invalid"
		step.Exchange = &engine.Exchange{Callers: deployCallers, Answer: []byte(`{"details": {"causes": [{"field": "spec.selector", "message": "field is\n immutable"}]}}`)}
	}
	wantEqual(t, []string{
		"write-refused spec.selector",
		"After the upgrade, Deployment web cannot be updated",
		"the API server refuses each update with 422, so the object keeps its old content",
		"the new version writes spec.selector: field is immutable",
		deployCallers[0],
	}, hazardsOf(t, true, refused, fresh))

	t.Run("is no hazard if the operator creates the object again", func(t *testing.T) {
		wantEqual(t, nil, hazardsOf(t, true, func(r *looptest.ScriptedRun) {
			refused(r)
			r.Write(operator, "delete", webDeployment, nil)
			r.Write(operator, "create", webDeployment, deploymentWith("new"))
		}, fresh))
	})
	t.Run("is no hazard if a fresh installation is refused too", func(t *testing.T) {
		wantEqual(t, nil, hazardsOf(t, true, refused, func(r *looptest.ScriptedRun) {
			deploy(r, operator, "old")
			refused(r)
		}))
	})
}

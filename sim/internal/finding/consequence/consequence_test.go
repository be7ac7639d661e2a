package consequence

import (
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

const (
	ofSite  = "metadata: {ownerReferences: [{uid: site}]}"
	ready   = "status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}"
	unready = "status: {phase: Pending, conditions: [{type: Ready, status: 'False'}]}"
	// working is a Site with one ready pod behind a Service.
	working = engine.User + " Site shop metadata: {uid: site}" +
		"| operator Deployment shop metadata: {uid: web, ownerReferences: [{uid: site}]}, spec: {template: {}}" +
		"| cluster ReplicaSet shop metadata: {uid: old, ownerReferences: [{uid: web}]}" +
		"| cluster Pod shop metadata: {labels: {app: shop}, ownerReferences: [{uid: old}]}, " + ready +
		"| operator Service shop " + ofSite + ", spec: {selector: {app: shop}}" +
		"| operator ConfigMap shop " + ofSite
	newPod = "| cluster ReplicaSet next metadata: {uid: new, ownerReferences: [{uid: web}]}" +
		"| cluster Pod next metadata: {ownerReferences: [{uid: new}]}, " + unready
)

// runOf returns a run in which the Site works, and then some writes happen. The field gone deletes an object.
func runOf(t *testing.T, writes string) *run.Result {
	t.Helper()
	trace := statetest.Trace(t, working+writes)
	latest := map[engine.Ref]engine.Revision{}
	for i := range trace.Steps {
		s := &trace.Steps[i]
		s.Changes[0].Before, latest[s.Changes[0].Ref] = latest[s.Changes[0].Ref], s.Changes[0].After
		s.At, s.Point.Kind, s.Point.N = time.Duration(i)*time.Second, s.Changes[0].Ref.Kind, i
		if s.Changes[0].After.Content()["gone"] == true {
			s.Changes[0].After, s.Point.Verb = nil, "delete"
		}
	}
	scenario := &scenario.Scenario{Controllers: []scenario.Controller{{Name: "operator"}}}
	return &run.Result{Trace: trace, Scenario: &run.LoadedScenario{Scenario: scenario}}
}

// differs returns a difference in the object "KIND NAME".
func differs(object, field string, change oracle.Change) oracle.Difference {
	kind, name, _ := strings.Cut(object, " ")
	return oracle.Difference{Object: engine.Ref{Kind: kind, Name: name}, Field: field, Change: change}
}

func TestViolations(t *testing.T) {
	type all = []oracle.Difference
	const edits, deleted = oracle.PathIndependent, "| " + engine.User
	relabelled := differs("Pod shop", "metadata.labels.app", oracle.Changed)
	relabelled.Expected = "shop"
	leftover, status := differs("Service shop", "", oracle.Extra), differs("Site shop", "status.phase", oracle.Changed)
	config, recreated := differs("ConfigMap shop", "", oracle.Missing), differs("ConfigMap shop", "", oracle.Recreated)
	for _, test := range []struct {
		name, oracle, writes string
		differences          all
		heals                Way
		want                 Level
	}{
		{"a leftover that goes with its owner", edits, "", all{leftover}, Never, Minor},
		{"a public load balancer stays", edits, "| operator Service shop spec: {type: LoadBalancer}", all{leftover}, Never, Drift},
		{"a workload stays", edits, "", all{differs("Deployment shop", "", oracle.Extra)}, Never, Drift},
		{"an idle custom resource stays", edits, "| operator Site old " + ofSite, all{differs("Site old", "", oracle.Extra)}, Never, Minor},
		{"a route stays", edits, "| operator Site old spec: {parentRefs: [{name: public}]}, " + ofSite, all{differs("Site old", "", oracle.Extra)}, Never, Drift},
		{"a leftover outlives its owner", oracle.CleansUp, deleted + " Site shop gone: true", all{leftover}, Never, Drift},
		{"the worst difference counts", edits, "", all{leftover, status}, Never, WrongStatus},
		{"a field is not updated", edits, "", all{differs("Service shop", "spec.type", oracle.Changed)}, Never, Drift},
		{"a replica is not added", edits, "", all{differs("Pod second", "", oracle.Missing)}, Never, Drift},
		{"a selector still matches", edits, "", all{differs("Service shop", "spec.selector.tier", oracle.Missing)}, Never, Drift},
		{"a selector matches no pod", edits, "| operator Pod shop metadata: {labels: {app: other}}", all{differs("Service shop", "spec.selector.app", oracle.Changed)}, Never, Outage},
		{"a pod leaves its Service", edits, "| operator Pod shop metadata: {labels: {app: other}}", all{relabelled}, Never, Outage},
		{"a rollout is stuck beside a ready pod", oracle.Recovers, newPod, all{differs("Pod next", "", oracle.Stuck)}, Never, Drift},
		{"the only pod is stuck", oracle.Recovers, "| cluster Pod shop " + unready, all{differs("Pod shop", "", oracle.Stuck)}, Never, Outage},
		{"a claim is gone", edits, "| operator PersistentVolumeClaim data | operator PersistentVolumeClaim data gone: true", all{differs("PersistentVolumeClaim data", "", oracle.Missing)}, Never, Outage},
		{"a restart restores a child", oracle.Repairs, deleted + " ConfigMap shop gone: true", all{config}, AtRestart, Minor},
		{"nothing restores a child", oracle.Repairs, deleted + " ConfigMap shop gone: true", all{config}, Never, Drift},
		{"nobody has tried to restore a child", oracle.Repairs, deleted + " ConfigMap shop gone: true", all{config}, "", Unknown},
		{"the Service is gone until a restart", oracle.Repairs, deleted + " Service shop gone: true", all{differs("Service shop", "", oracle.Missing)}, AtRestart, Outage},
		{"the workload is gone until a restart", oracle.Repairs, deleted + " Deployment shop gone: true", all{differs("Deployment shop", "", oracle.Missing)}, AtRestart, Outage},
		{"a lost wake-up after an edit", edits, "", all{differs("ConfigMap shop", "data.a", oracle.Changed)}, AtRestart, Drift},
		{"a restart has work left", oracle.RestartChangesNothing, "", all{leftover}, AtRestart, Drift},
		{"a child comes back during a deletion", oracle.CleansUp, deleted + " Site shop gone: true", all{recreated}, "", Minor},
		{"a child keeps a deletion from ending", oracle.CleansUp, deleted + " Site shop metadata: {deletionTimestamp: now}", all{recreated}, "", Drift},
		{"the status lies", "status-is-true", "| cluster Pod shop " + unready, all{status}, Never, WrongStatus},
		{"a fresh object never works", "admitted-works", "", all{differs("Site shop", "", "fails-for-ever")}, Never, Outage},
	} {
		result := runOf(t, test.writes)
		result.Violations = []run.OracleFailure{{Check: test.oracle, Oracle: test.oracle, Differences: test.differences}, {Check: "mine", Oracle: test.oracle, Differences: test.differences}}
		if got := Of(result, test.oracle, Violates, Healing{Way: test.heals}); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
		if got := Of(result, "mine", Violates, Healing{Way: test.heals}); got == Minor {
			t.Errorf("%s: got %q for the check of a user", test.name, got)
		}
	}
}

func TestOtherChecks(t *testing.T) {
	const second = "| operator ConfigMap second"
	for _, test := range []struct {
		check, writes string
		want          Level
	}{
		{check.NoPanic, "", Outage},
		{check.NoLeak, "", Minor},
		{oracle.LoopsEnd, "", Minor},
		{oracle.FlappingEnds, "", WrongStatus},
		{oracle.LoopsEnd, "| operator Deployment shop metadata: {generation: 40}", Drift},
		{check.HotLoop, "| cluster Pod shop " + unready, Drift},
		{oracle.NoMoreThanNeeded, second, Drift},
		{oracle.NoMoreThanNeeded, second + second + " gone: true", Minor},
		{oracle.NoMoreThanNeeded, second + "| " + engine.User + " Site shop gone: true" + second + " gone: true", Drift},
		{"my-write-loop", "", Drift},
	} {
		run := runOf(t, test.writes)
		steps := run.Trace.Steps
		run.Checks = []check.Result{{Name: test.check, After: steps[min(strings.Count(working, "|")+1, len(steps)-1)].Point}}
		if got := Of(run, test.check, Wasteful, Healing{}); got != test.want {
			t.Errorf("%s after %q: got %q, want %q", test.check, test.writes, got, test.want)
		}
	}
	if got := Of(runOf(t, ""), "mine", DataLoss, Healing{}); got != Outage {
		t.Errorf("got %q for lost data, want an outage", got)
	}
}

func TestDenials(t *testing.T) {
	for resource, want := range map[string]Level{"events": WrongStatus, "configmaps": Drift} {
		result := runOf(t, "")
		result.Denials = make([]run.Denial, 1)
		result.Denials[0].Permission.Resource = resource
		if got := Of(result, check.NoForbidden, Wasteful, Healing{}); got != want {
			t.Errorf("%s: got %q, want %q", resource, got, want)
		}
	}
}

func TestEstimate(t *testing.T) {
	for _, test := range []struct {
		check string
		rank  HealingRank
		want  Level
	}{
		{oracle.SameEnd, Unranked, Unknown},
		{"admitted-works", Violates, Outage},
		{"status-is-true", Violates, WrongStatus},
		{oracle.SameEnd, UntilResync, Drift},
		{oracle.SameEnd, DataLoss, Outage},
		{check.NoPanic, Crashes, Outage},
		{check.NoForbidden, Wasteful, WrongStatus},
		{oracle.LoopsEnd, Wasteful, Minor},
		{"mine", Wasteful, Drift},
	} {
		if got := Estimate(test.check, test.rank); got != test.want {
			t.Errorf("%s, %s: got %q, want %q", test.check, test.rank, got, test.want)
		}
	}
}

func TestGates(t *testing.T) {
	for _, name := range Names() {
		gate, err := Parse(name)
		if err != nil || gate.String() != name || !strings.Contains(Choices, name) || !gate.Reaches(gate) || !gate.Reaches(0) || !Unknown.Reaches(gate) || gate.Reaches(gate+1) {
			t.Errorf("%s: got %q and %v, want a gate that this level and an unknown one reach", name, gate, err)
		}
	}
	for _, name := range []string{"", "never-recovers", "Outage"} {
		if _, err := Parse(name); err == nil || !strings.Contains(err.Error(), Choices) {
			t.Errorf("%q: got %v, want an error that lists the ranks", name, err)
		}
	}
}

package supply

import (
	"fmt"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// A sought is a need, described by its first candidate.
type sought struct {
	Object, Labels   string
	IsList, MayBeOwn bool
}

func soughtIn(t *testing.T, s *Vicinity, r *recording) (all []sought) {
	t.Helper()
	for _, need := range s.Needs(r.Result) {
		if len(need.Candidates()) == 0 {
			t.Fatalf("the need %s has no candidate", need.Key)
		}
		first := need.Candidates()[0].Manifest
		all = append(all, sought{action.Input{Manifest: first}.String(), jsonobj.LabelsOf(first).String(), need.IsList, need.MayBeOwn})
	}
	return all
}

// candidatesIn returns the candidates of the only need of a run.
func candidatesIn(t *testing.T, s *Vicinity, r *recording) []action.SuppliedObject {
	t.Helper()
	needs := s.Needs(r.Result)
	if len(needs) != 1 {
		t.Fatalf("got %d needs, want one", len(needs))
	}
	return needs[0].Candidates()
}

func describeChanges(changes []delta.FieldChange) (all []string) {
	for _, c := range changes {
		all = append(all, fmt.Sprint(c.Path, "=", c.Value))
	}
	return all
}

func TestNeedsBeginWithWhatASpecNames(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	r := newRecording().begin(scriptWith(s, manifestOf(t, "Deployment", "web", "metadata: {labels: {tier: web}}")))
	r.miss("ConfigMap", "system/settings")
	r.list("Task", "")
	r.miss("Secret", "default/login")
	r.readCache(protocol.CacheRead{APIVersion: "v1", Kind: "Secret", Namespace: "default", Name: "login"})
	r.list("Deployment", "tier=batch")
	r.list("Deployment", "tier=web")
	r.list("Node", "pool=gpu")
	got := soughtIn(t, s, r)
	if len(got) != 5 || !got[4].IsList || !got[4].MayBeOwn || got[4].Object != "Node selected-1" {
		t.Fatalf("got %+v, want five needs, and a Node without a namespace last", got)
	}
	wantEqual(t, []sought{
		{Object: "Secret default/login"},
		{Object: "Deployment default/selected-1", Labels: "tier=batch", IsList: true},
		{Object: "ConfigMap system/settings", MayBeOwn: true},
		{Object: "Task default/selected-1", IsList: true},
	}, got[:4])
	wantEqual(t, map[string]bool{"settings": true, "login": true, "batch": true, "web": true, "gpu": true}, s.Names(r.Result))
}

func TestNeedsLeaveOutWhatNoOtherClientWouldWrite(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	for name, record := range map[string]func(*recording){
		"a name that is derived from the sample's":  func(r *recording) { r.miss("ConfigMap", "default/shop-extra") },
		"the sample's name, which its spec repeats": func(r *recording) { r.miss("Service", "default/shop") },
		"a selector with the sample's name":         func(r *recording) { r.list("Pod", "app.kubernetes.io/instance=shop") },
		"a child before its creation": func(r *recording) {
			r.miss("Secret", "default/login")
			r.write(operator, manifestOf(t, "Secret", "login", ""))
		},
		"a selector for a kind of children": func(r *recording) {
			r.list("Service", "role=canary")
			r.write(operator, manifestOf(t, "Service", "front", ""))
		},
		"a list that has had an item for a while": func(r *recording) {
			r.list("Deployment", "tier=batch")
			r.write(engine.User, manifestOf(t, "Deployment", "job", "metadata: {labels: {tier: batch}}"), manifestOf(t, "Deployment", "job", ""))
		},
		"another Shop":              func(r *recording) { r.miss("Shop", "default/other") },
		"a Lease":                   func(r *recording) { r.miss("Lease", "default/leader") },
		"a kind that is not served": func(r *recording) { r.list("Route", "") },
		"a read of the startup": func(r *recording) {
			r.now = created - 1
			r.miss("ConfigMap", "default/settings")
		},
	} {
		r := newRecording().begin(scriptWith(s))
		record(r)
		if needs := s.Needs(r.Result); len(needs) > 0 {
			t.Errorf("%s: got the need %s", name, needs[0].Key)
		}
	}
}

func TestAnInformerIsANeedOnlyIfTheCacheReportsNoReads(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	r := newRecording()
	r.inform("Task")
	wantEqual(t, []sought{{Object: "Task default/selected-1", IsList: true}}, soughtIn(t, s, r.begin(scriptWith(s))))
	r.readCache(protocol.CacheRead{APIVersion: "example.com/v1", Kind: "Shop", Namespace: "default", Name: "shop", Found: true})
	wantEqual(t, nil, soughtIn(t, s, r))
}

func TestCandidatesMatchAnIndex(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	for _, c := range []struct {
		apiVersion, kind, fields string
		want                     []string
	}{
		{"example.com/v1", "Task", ".spec.queueRef.region=north", []string{"spec.queueRef.region=north"}},
		{"example.com/v1", "Task", "queueRef=default/main", []string{"spec.queueRef.name=main"}},
		{"example.com/v1", "Task", "image=a,mode!=b", []string{"spec.image=a"}},
		{"example.com/v1", "Task", "retries=3", nil},
		{"example.com/v1", "Task", "byOwner=main", nil},
		{"example.com/v1", "Task", "no selector", nil},
		{"v1", "Pod", "spec.nodeName=node-a", []string{"spec.nodeName=node-a"}},
		{"v1", "Pod", "status.phase=Running", nil},
	} {
		t.Run(c.fields, func(t *testing.T) {
			r := newRecording().begin(scriptWith(s))
			r.readCache(protocol.CacheRead{APIVersion: c.apiVersion, Kind: c.kind, Fields: c.fields})
			candidates := candidatesIn(t, s, r)
			if len(candidates) == 0 {
				t.Fatal("got no candidate")
			}
			for _, candidate := range candidates {
				wantEqual(t, c.want, describeChanges(candidate.Changes))
			}
		})
	}
}

func TestCandidatesHaveAStatusOnlyIfAControllerCouldWriteIt(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	for kind, want := range map[string][]string{"Task": {"", "Ready"}, "Memo": {""}, "Service": {""}} {
		r := newRecording().begin(scriptWith(s))
		r.miss(kind, "default/wanted")
		var phases []string
		for _, candidate := range candidatesIn(t, s, r) {
			phases = append(phases, jsonobj.String(candidate.Manifest, "status", "phase"))
		}
		t.Run(kind, func(t *testing.T) { wantEqual(t, want, phases) })
	}
}

func TestTheFirstCandidateIsFromTheRepository(t *testing.T) {
	s := surroundingsOf(t, programOf(""), map[string]string{"test/settings.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {level: high}}"})
	r := newRecording().begin(scriptWith(s))
	r.miss("ConfigMap", "default/settings")
	wantEqual(t, manifestOf(t, "ConfigMap", "settings", "data: {level: high}"), candidatesIn(t, s, r)[0].Manifest)
}

func TestASelectorThatContradictsItselfHasNoCandidate(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	r := newRecording().begin(scriptWith(s))
	r.list("Deployment", "tier=batch,tier=web")
	wantEqual(t, nil, candidatesIn(t, s, r))
}

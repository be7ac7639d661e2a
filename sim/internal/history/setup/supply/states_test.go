package supply

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestAnObjectCrossesASelectorWithTheSmallestChange(t *testing.T) {
	in := action.Input{Manifest: manifestOf(t, "Task", "a", "metadata: {labels: {tier: batch, zone: a}}")}
	for selector, want := range map[string]string{
		"tier=batch,zone=a":             "unselected zone=a",
		"tier!=web":                     "unselected tier=web,zone=a",
		"!skip":                         "unselected skip=true,tier=batch,zone=a",
		"team,tier in (web),zone=a":     "selected team=true,tier=web,zone=a",
		"zone notin (a)":                "selected tier=batch",
		"kubernetes.io/metadata.name=b": "",
		"team=a,team=b":                 "",
		"not valid":                     "",
	} {
		got := ""
		if d, ok := crossing(in, selector); ok {
			got = fmt.Sprintf("%s %s", d.State, jsonobj.LabelsOf(delta.Apply(in.Manifest, d.Changes...)))
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", selector, got, want)
		}
	}
}

func TestRelabellingsFollowRequestsAndSpecsButForgeNoMarkOfTheOperator(t *testing.T) {
	s := surroundingsOf(t, programOf(""), nil)
	script := scriptWith(s, manifestOf(t, "Task", "a", "metadata: {labels: {team: x}}"), manifestOf(t, "Secret", "login", ""))
	r := newRecording().begin(script)
	r.list("Task", "team=x")
	r.list("Task", "claimed")
	r.write(operator, manifestOf(t, "Task", "a", "metadata: {labels: {team: x, claimed: 'true'}}"))
	r.readCache(protocol.CacheRead{APIVersion: "v1", Kind: "Secret", Namespace: "default", Name: "login", Found: true})
	r.readCache(protocol.CacheRead{APIVersion: "v1", Kind: "Namespace", Name: "default", Found: true})
	var got []string
	for _, d := range s.Relabellings(script, r.Result) {
		got = append(got, fmt.Sprintf("%s %s %s", d.Input, d.State, d.Changes[0].Path))
	}
	wantEqual(t, []string{"Task default/a unselected metadata.labels.team", "Namespace default selected metadata.labels.tier"}, got)
}

var poolFiles = map[string]string{"config/crd/Pool.yaml": crdText("Pool", subresource+`schema: {openAPIV3Schema: {type: object, properties: {
    spec: {type: object, required: [sizes], properties: {
      zones: {type: array, items: {type: string}}, sizes: {type: array, minItems: 1, items: {type: integer}}}},
    status: {type: object, properties: {
      ready: {type: boolean}, unread: {type: string}, lastError: {type: string}, hosts: {type: array, items: {type: string}},
      secretRef: {type: object, properties: {name: {type: string}, namespace: {type: string}}}}}}}}`)}

func poolOf(t *testing.T) map[string]any {
	t.Helper()
	return jsonobj.WithKey(manifestOf(t, "Pool", "a", "spec: {zones: [a], sizes: [1]}"), "apiVersion", "example.com/v1")
}

func TestAListThatIsReadGrowsAndOneThatIsIndexedIsEmptied(t *testing.T) {
	for _, c := range []struct {
		code     string
		manifest map[string]any
		want     []string
	}{
		{"", poolOf(t), nil},
		{"println(o.Spec.Zones)", poolOf(t), []string{"spec.zones 2"}},
		{"all := o.Spec.Zones\nprintln(all[0])", poolOf(t), []string{"spec.zones 0", "spec.zones 2"}},
		{"println(o.Spec.Sizes[0])", poolOf(t), []string{"spec.sizes 2"}},
		{"println(o.Spec.Ports[0])", manifestOf(t, "Service", "a", "spec: {ports: [{name: http, port: 80}]}"), []string{"spec.ports 0", "spec.ports 2"}},
	} {
		var got []string
		for _, d := range surroundingsOf(t, programOf(c.code), poolFiles).Departures(action.Input{Manifest: c.manifest}) {
			items, _ := d.Changes[0].Value.([]any)
			got = append(got, fmt.Sprint(d.Changes[0].Path, len(items)))
		}
		wantEqual(t, c.want, got)
	}
}

func TestWhatAReadyObjectNamesIsNeeded(t *testing.T) {
	s := surroundingsOf(t, programOf("println(o.Status.SecretRef.Name, o.Status.SecretRef.Namespace, o.Status.Hosts[0], o.Status.LastError)"), poolFiles)
	pool := poolOf(t)
	results := s.Results(action.Input{Manifest: pool})
	status := results.Ready.Fields
	name := jsonobj.String(status, "secretRef", "name")
	if !results.AreNew || len(status) != 3 || name == "" || jsonobj.String(status, "secretRef", "namespace") != "default" {
		t.Fatalf("got the status %v, want ready, hosts and a secretRef in the Pool's namespace", status)
	}
	var later []string
	for _, status := range results.Later {
		if later = append(later, status.Name); len(status.Fields) != 1 {
			t.Errorf("got the later status %v, want a change of the hosts alone", status)
		}
	}
	wantEqual(t, []string{"ready with other results", "ready with an empty list", "ready with a second item"}, later)

	script := scriptWith(s, pool)
	r := newRecording().begin(script)
	r.list("Pool", "")
	wantEqual[any](t, status, s.Contents(script, r.Result)[0].Candidates()[0].Manifest["status"])
	r.miss("Secret", "default/"+name)
	before := s.Needs(r.Result)[0]
	r.write(engine.User, jsonobj.WithKey(pool, "status", status))
	if after := s.Needs(r.Result)[0]; after.Key == before.Key || after.MayBeOwn {
		t.Errorf("got the need %+v, want a new one that is no child", after)
	}
}

func TestARenewalChangesEveryKeyAndKeepsItsForm(t *testing.T) {
	in := action.Input{Manifest: manifestOf(t, "ConfigMap", "a", "data: {port: '80', config: '{}'}"), Keys: []string{"ca.crt"}}
	renewed := objectOf(delta.Apply(in.Manifest, renewal(in)[0].Changes...))
	if data := renewed.Data(); data["port"] != "800" || data["config"] != "{}\n" || strings.Count(data["ca.crt"], pemStart) != 2 {
		t.Errorf("got %q, want a number, a document and a chain of certificates", data)
	}
}

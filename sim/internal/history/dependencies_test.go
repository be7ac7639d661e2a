package history

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// dependentWidget returns the creation of a Widget that names a Secret, and has other objects around it.
func dependentWidget(t *testing.T) *Scenario {
	t.Helper()
	o := findWidgets(t)
	sample := &o.Samples[0]
	sample.RepositoryObject.Object["spec"].(map[string]any)["token"] = "named"
	sample.Related = objects.Parse("", []byte(`
{apiVersion: v1, kind: Namespace, metadata: {name: other}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: unnamed}}
---
{apiVersion: v1, kind: Secret, metadata: {name: named}}
---
{apiVersion: operator.example/v1, kind: Backup, metadata: {name: dependent}, spec: {of: `+sample.GetName()+`}}`))
	sample.Foreign = objects.Parse("", []byte(`
{apiVersion: other.example/v1, kind: Issuer, metadata: {name: initial, namespace: default, uid: a}, status: {ready: true}}`))
	return Creation(o, sample)
}

func TestEachDependencyIsWithheld(t *testing.T) {
	creation := dependentWidget(t)
	subject := &action.Subject{Target: *creation.target()}
	var got []string
	for _, p := range subject.Proposals() {
		if _, withholds := p.Steps[0].Action.(action.Withhold); !withholds {
			continue
		}
		sc := creation.With(p.History)
		script := sc.Script()
		var created []string
		objects, _ := sc.given(script)["objects"].([]any)
		for _, o := range objects {
			created = append(created, jsonobj.KindOf(o.(map[string]any)))
		}
		for _, e := range sc.timeline(script) {
			if o, applies := e["apply"].(map[string]any); applies {
				created = append(created, jsonobj.KindOf(o))
			} else {
				created = append(created, "status")
			}
		}
		got = append(got, script.Name+": "+strings.Join(created, " "))
	}
	want := []string{ // the scenario created-first has the Secret late
		"lacking-secret: Issuer Namespace ConfigMap Widget Backup",
		"lacking-configmap: Issuer Namespace Secret Widget Backup",
		"lacking-issuer: Namespace ConfigMap Secret Widget Backup",
		"late-configmap: Issuer Namespace Secret Widget Backup ConfigMap",
		"late-issuer: Namespace ConfigMap Secret Widget Backup Issuer status",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the order of creation (-want +got):\n%s", diff)
	}
	if first := subject.Proposals()[0]; !slices.Equal(first.Steps, []action.Step{{Action: action.Withhold{}}}) {
		t.Errorf("want a missing dependency to be tried first, got %+v", first)
	}
}

func TestWithholdComesFirst(t *testing.T) {
	creation := dependentWidget(t)
	for _, h := range []action.History{action.Sequence(action.Restart{}, action.Withhold{}), action.Sequence(action.Withhold{}, action.Withhold{Index: 1}), action.Sequence(action.Withhold{Index: 3})} {
		if !creation.With(h).Script().Unusable {
			t.Errorf("want %+v to be unusable", h)
		}
	}
}

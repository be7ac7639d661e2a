package directed

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

func parse(t *testing.T, text string) (content map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &content); err != nil {
		t.Fatal(err)
	}
	return content
}

func dumpOf(t *testing.T, texts ...string) (all []bugreport.ReportedObject) {
	for _, text := range texts {
		all = append(all, parse(t, text))
	}
	return all
}

const (
	liveGear = `{kind: Gear, metadata: {name: a, uid: u, resourceVersion: "7", finalizers: [f], deletionTimestamp: "2026-01-01T00:00:00Z"}, spec: {teeth: 3},
  status: {phase: Turning, conditions: [{type: Ready, status: "False"}]}}`
	livePod = `{kind: Pod, metadata: {name: a-x, ownerReferences: [{kind: Gear, name: a}]}, status: {phase: Pending}}`
)

func TestManifestsOfADump(t *testing.T) {
	got := (&LogQuery{Report: &bugreport.BugReport{Dump: dumpOf(t, liveGear, livePod)}}).Manifests()
	if len(got) != 1 || !cmp.Equal(got[0].Object, parse(t, "{kind: Gear, metadata: {name: a}, spec: {teeth: 3}}")) {
		t.Errorf("got %v", got)
	}
}

func TestAmend(t *testing.T) {
	r := &LogQuery{Report: &bugreport.BugReport{Dump: dumpOf(t, `{kind: Pod, metadata: {name: a, resourceVersion: "7"}, status: {phase: Failed}}`)}, Symptom: "true", FromDump: true}
	text, err := r.Amendment().Apply([]byte("given: {objects: [{kind: Pod, metadata: {name: a}}, {kind: Pod, metadata: {name: b}}]}\nexpect: [{name: own}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := `{given: {objects: [{kind: Pod, metadata: {name: b}}, {kind: Pod, metadata: {name: a}, status: {phase: Failed}}]}, expect: [{name: own}, {name: symptom, notAtEnd: "true"}]}`
	if diff := cmp.Diff(parse(t, want), parse(t, string(text))); diff != "" {
		t.Error(diff)
	}
}

func TestEndStates(t *testing.T) {
	ends := endStates(dumpOf(t, liveGear, livePod, livePod, "{kind: ConfigMap, metadata: {name: c}}"))
	if len(ends) != 2 {
		t.Fatalf("want the Gear and one Pod, got %v", ends)
	}
	want := []string{"it is not being deleted", "the condition Ready is missing, not False"}
	if diff := cmp.Diff(want, ends[0].differences(parse(t, "{kind: Gear, metadata: {name: other}, status: {phase: Turning}}"))); diff != "" {
		t.Error(diff)
	}
}

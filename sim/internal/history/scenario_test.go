package history

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func findWidgets(t *testing.T) *discover.Operator {
	t.Helper()
	o, err := discover.Find("../../../fixtures/examples/operator", discover.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// render returns the files of the operator's scenarios by name, except those of redundant scenarios.
func render(t *testing.T, o *discover.Operator) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, s := range All(o) {
		text, err := s.YAML()
		if err != nil {
			t.Fatal(err)
		}
		if !s.Redundant() {
			all[s.Name] = string(text)
		}
	}
	return all
}

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("want %q in\n%s", part, text)
		}
	}
}

func TestPollsAreSkippedUnlessTheProjectDecides(t *testing.T) {
	o := findWidgets(t)
	wantAll(t, render(t, o)["widget-created"], "controllers.skipPolls: true")
	o.ProjectSettings = map[string]string{"controllers.skipPolls": "false"}
	if text := render(t, o)["widget-created"]; strings.Contains(text, "skipPolls") {
		t.Errorf("the scenario overrides the project's setting:\n%s", text)
	}
}

func TestNamesAndDescriptions(t *testing.T) {
	o := findWidgets(t)
	var got []string
	for _, s := range All(o) {
		got = append(got, s.Name+": "+s.Description())
	}
	want := []string{
		"widget-created: The user creates the sample Widget.",
		"widget-created-slowly: The user creates the sample Widget while each API request takes one second.",
		"widget-restarted: The user creates the sample Widget, then the operator restarts.",
		"widget-created-first: The user creates the sample Widget before the objects that it refers to.",
		"widget-reference-changed: The user creates the sample Widget, then changes a Secret or ConfigMap that it refers to.",
		"widget-deleted: The user creates the sample Widget, then deletes it.",
		"widget-recreated: The user creates the sample Widget, deletes it, and creates it again as soon as it is gone.",
		"widget-size-changed: The user creates the sample Widget, then changes spec.size.",
		"widget-color-changed: The user creates the sample Widget, then changes spec.color.",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	wantAll(t, render(t, o)["widget-created-slowly"], "kube-apiserver.latency: 1s", "\ndescription: \"The user creates the sample Widget while each API request takes one second.\"\n")
}

// A scenario shows changes to its sample that were made after it was generated.
func TestScenariosFollowTheirSample(t *testing.T) {
	o := findWidgets(t)
	all := All(o)
	o.Samples[0].MoveTo("widgets")
	for _, s := range all {
		text, err := s.YAML()
		if err != nil || strings.Contains(string(text), "default/example") {
			t.Errorf("want no Widget in the namespace default, got %v\n%s", err, text)
		}
		wantAll(t, string(text), "namespace: widgets\n    spec")
	}
}

// The scenarios of a built-in kind load no CRDs.
func TestBuiltinKind(t *testing.T) {
	o, err := discover.Find(testfiles.New(t, map[string]string{
		"main.go": "package main\n\nconst key = \"restarter.example.com/on-change\"\n",
		"examples/web.yaml": `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, annotations: {restarter.example.com/on-change: "true"}},
  spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web, envFrom: [{secretRef: {name: login}}]}]}}}}`,
	}), discover.Options{})
	if err != nil {
		t.Fatal(err)
	}
	never := func(engine.Ref) bool { return false }
	o.Samples[0].AddMissingReferences([]any{o.Samples[0].RepositoryObject.Object["spec"]}, never, never)
	all := render(t, o)
	wantAll(t, all["deployment-reference-changed"], "kind: Secret\n    merge:\n      data:\n        password: Y2hhbmdlZA==\n    name: default/login")
	wantAll(t, all["deployment-recreated"], `object("deployments.apps", "default/web") == null`)
	if strings.Contains(all["deployment-created"], "crds:") {
		t.Errorf("want no CRDs, got\n%s", all["deployment-created"])
	}
}

// An object of another project's kind is in the initial state only if SetForeignOwners gave it a
// UID.
func TestForeignObjectsAreGiven(t *testing.T) {
	o := findWidgets(t)
	o.Samples[0].Foreign = objects.Parse("", []byte("{apiVersion: a/v1, kind: House, metadata: {name: a, uid: House-a}}\n---\n{apiVersion: a/v1, kind: Garden, metadata: {name: a}}"))
	text := render(t, o)["widget-created"]
	if wantAll(t, text, "  objects:\n  - apiVersion: a/v1\n    kind: House"); strings.Contains(text, "Garden") {
		t.Errorf("want no Garden, got\n%s", text)
	}
}

// If two groups have the same kind, the names of their scenarios include the group.
func TestNamePrefix(t *testing.T) {
	o := discover.Operator{}
	for _, of := range []string{"apiVersion: gears.example/v1, kind: Gear", "apiVersion: meta.gears.example/v1, kind: Gear", "apiVersion: gears.example/v1, kind: Mill"} {
		o.Samples = append(o.Samples, discover.Sample{RepositoryObject: objects.Parse("", []byte("{"+of+", metadata: {name: one}}"))[0]})
	}
	for i, want := range []string{"gear-gears-example", "gear-meta-gears-example", "mill"} {
		if got := namePrefix(&o, &o.Samples[i]); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

// Pods start even if nothing creates the Secrets that they mount.
func TestPodsStartWithoutSecrets(t *testing.T) {
	sample := &discover.Sample{RepositoryObject: objects.Parse("", []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: one}}"))[0]}
	text, err := (&Scenario{Operator: &discover.Operator{}, Sample: sample}).YAML()
	if err != nil || !strings.Contains(string(text), "- startWithout:\n    - '*'") {
		t.Errorf("want pods to start without their Secrets, got %v:\n%s", err, text)
	}
}

package discover

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func manifestOf(apiVersion, kind, metadata, rest string) string {
	return "---\n{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: " + metadata + "}, " + rest + "}\n"
}

func gearOf(name, spec string) string {
	return manifestOf("example.com/v1", "Gear", name, "spec: {"+spec+"}")
}

var gearsAndBoxes = map[string]string{
	"deploy/operator.yaml": operatorDeployment + operatorRole + "---" + crdYAML("Gear", "example.com") + "---" + crdYAML("Box", "example.com"),
}

func sampleOf(t *testing.T, o *Operator, kind string) *Sample {
	t.Helper()
	i := slices.IndexFunc(o.Samples, func(s Sample) bool { return s.GetKind() == kind })
	if i < 0 {
		t.Fatalf("want a sample of the kind %s, got %v", kind, o.Samples)
	}
	return &o.Samples[i]
}

func TestCandidates(t *testing.T) {
	secret := func(name, data string) string { return manifestOf("v1", "Secret", name, "stringData: {"+data+"}") }
	deployment := func(metadata, image string) string {
		return manifestOf("apps/v1", "Deployment", metadata, "status: {replicas: 1}, spec: {selector: {matchLabels: {a: b}}, "+
			"template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: "+image+"}]}}}")
	}
	o := findIn(t, gearsAndBoxes, map[string]string{
		"config/samples/gear.yaml":  gearOf("one", "store: {secret: mine, type: bucket}"),
		"config/samples/other.yaml": secret("unrelated", "x: a") + deployment("shop", "shop") + deployment("copy", "operator"),
		"docs/secret.yaml":          secret("mine", "token: a") + deployment("blog, labels: {tier: web}", "blog"),
		"tests/a/gear.yaml":         gearOf("a", "store: {secret: disk, type: disk}") + secret("disk", "path: a"),
		"tests/b/gear.yaml":         gearOf("b", "store: {secret: bucket, type: bucket}"),
		"tests/b/00-assert.yaml":    manifestOf("v1", "Secret", "bucket", "type: Opaque"),
		"tests/b/00-storage.yaml":   secret("bucket", "endpoint: a, key: b"),
		"pkg/testdata/c.yaml":       gearOf("c", "store: {secret: same, type: bucket}") + secret("same", "endpoint: c, key: d") + secret("deep", "z: a"),
	})
	for _, test := range []struct{ kind, name, selector, want string }{
		{"Secret", "mine", "", "mine bucket disk"},
		{"Secret", "deep", "", "deep"},
		{"Secret", "absent", "", ""},
		{"Deployment", "", "tier=web", "blog shop"},
		{"Deployment", "", "", "shop"},
	} {
		kind, _ := o.KindCalled(test.kind)
		var names []string
		for _, c := range o.Candidates(sampleOf(t, o, "Gear"), Want{Kind: kind, Name: test.name, Selector: test.selector}) {
			if names = append(names, c.GetName()); c.Object["status"] != nil {
				t.Errorf("want no status, got %v", c)
			}
		}
		if got := strings.Join(names, " "); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

// What a test expects to see is neither a sample nor a related object, and a related object has no status.
func TestAssertionsAreNoObjects(t *testing.T) {
	expected := manifestOf("example.com/v1", "Box", "big", "status: {ready: true}")
	o := findIn(t, gearsAndBoxes, map[string]string{
		"test/e2e/00-assert.yaml": expected,
		"test/e2e/00-errors.yaml": expected,
		"test/e2e/00-ready.yaml":  expected,
		"test/e2e/01-box.yaml":    manifestOf("example.com/v1", "Box", "big", "spec: {size: 3}, status: {ready: true}"),
		"test/e2e/02-gear.yaml":   gearOf("one", "box: big"),
		"test/e2e/steps.yaml":     manifestOf("tests.example/v1", "Test", "a", "spec: {steps: [{try: [{apply: {file: 01-box.yaml}}, {assert: {file: 00-ready.yaml}}]}]}"),
	})
	related := sampleOf(t, o, "Gear").Related
	if len(related) != 1 || related[0].From != "test/e2e/01-box.yaml" || related[0].Object["status"] != nil {
		t.Errorf("want the Box that the test creates, without its status, got %v", related)
	}
	if box := sampleOf(t, o, "Box"); box.From != "test/e2e/01-box.yaml" || box.Next() {
		t.Errorf("want one sample of a Box, got one from %s", box.From)
	}
}

// Samples of different kinds may share a name. Only a field that is named after a kind then refers to its sample.
func TestSamplesWithOneName(t *testing.T) {
	for spec, want := range map[string]int{"boxRef: {name: sample}": 1, "in: {kind: Box, name: sample}": 1, "title: sample": 0} {
		o := findIn(t, gearsAndBoxes, map[string]string{
			"config/samples/gear.yaml": gearOf("sample", spec),
			"config/samples/box.yaml":  manifestOf("example.com/v1", "Box", "sample", "spec: {size: 3}"),
		})
		if related := sampleOf(t, o, "Gear").Related; len(related) != want {
			t.Errorf("%s: want %d related objects, got %v", spec, want, related)
		}
	}
}

// The CRDs of other tools get no samples, and are served only if the operator may use them.
func TestCRDsOfOtherProjects(t *testing.T) {
	files := map[string]string{"deploy/roles.yaml": manifestOf("rbac.authorization.k8s.io/v1", "ClusterRole", "more",
		"rules: [{apiGroups: [used.example], resources: [useds], verbs: ['*']}, {apiGroups: [served.example], resources: [serveds/status], verbs: [patch]}]")}
	for _, kind := range []string{"Tool", "Used", "Served"} {
		group := strings.ToLower(kind) + ".example"
		files["test/"+kind+"/all.yaml"] = crdYAML(kind, group) + manifestOf(group+"/v1", kind, "one", "spec: {a: b}")
	}
	o := findIn(t, gearsAndBoxes, files, map[string]string{"config/samples/gear.yaml": gearOf("one", "teeth: 6")})
	var sampled []string
	for _, s := range o.Samples {
		if !s.Synthesized {
			sampled = append(sampled, s.GetKind())
		}
	}
	if diff := cmp.Diff([]string{"Box, Gear, Served, Used", "Gear Served"}, []string{kindNames(o.CRDs), strings.Join(sampled, " ")}); diff != "" {
		t.Errorf("the CRDs and the samples (-want +got):\n%s", diff)
	}
}

package values

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const repositorySchema = `{type: object, properties: {spec: {type: object, properties: {
  replicas: {type: integer}, flavor: {type: string}, color: {type: string}, gadgetRef: {type: object, properties: {name: {type: string}}},
  url: {type: string}, host: {type: string}, note: {type: string}, command: {type: array, items: {type: string}}, dataDir: {type: string},
  authSecret: {type: string}, nodeSelector: {type: object, additionalProperties: {type: string}},
  hook: {type: object, properties: {script: {type: string}, target: {type: string}, retries: {type: integer}}}}}}}`

const operatorSource = `package main

const (
	domain   = "example.com"
	modeKey  = domain + "/mode"
	hashKey  = domain + "/hash"
	fastMode = "fast"
)

func main() {
	if mode, ok := w.Annotations[modeKey]; ok && mode == fastMode {
		w.Annotations[hashKey] = "1"
	}
	_ = w.Annotations[hashKey] + w.GetAnnotations()["example.com/exclusive-topology"] + w.Labels["example.com/managed"] + w.Labels["app.kubernetes.io/name"]
	_ = metav1.HasAnnotation(w.ObjectMeta, "example.com/hold")
}
`

func text(t *testing.T, value any) string {
	t.Helper()
	encoded, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(encoded)
}

// collect returns the corpus of a small repository, and the kind and sample of its Widget.
func collect(t *testing.T) (*Corpus, *KindSchema, *discover.Sample) {
	t.Helper()
	dir, definition := t.TempDir(), text(t, crdOf(object(repositorySchema)))
	asGadget := strings.NewReplacer("Widget", "Gadget", "widget", "gadget").Replace
	for name, content := range map[string]string{
		"go.mod": "module example.com/shop\n", "main.go": operatorSource,
		"config/crd/widget.json": definition, "config/crd/gadget.json": asGadget(definition),
		"config/samples/widget.json": text(t, widget(`{replicas: 1}`)),
		"config/samples/gadget.json": asGadget(text(t, widget(`{color: red}`))),
		"examples/same.json":         text(t, widget(`{replicas: 2}`)),
		"examples/huge.json":         text(t, widget(`{replicas: 10000, note: "a; b"}`)),
		"examples/unknown.json":      text(t, widget(`{a: 1, b: 1, c: 1}`)),
		"examples/auth.json": text(t, widget(`{authSecret: auth}`)) +
			`{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "auth", "namespace": "shop"}, "stringData": {"pin": "1"}}`,
		"internal/testdata/widget.json": text(t, widget(`{flavor: mint, url: "http://user@shop.test:8080/a", host: 10.9.8.7, note: shop.test, command: [danger],
   dataDir: danger, nodeSelector: {disk: danger}, hook: {script: danger, target: /danger, retries: 10000}}`)),
	} {
		testfiles.Write(t, filepath.Join(dir, name), content)
	}
	o, err := discover.Find(dir, discover.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i := range o.Samples {
		if s := &o.Samples[i]; s.GetKind() == "Widget" {
			k, err := NewKindSchema(o.CRDOf(s).Object, "v1")
			if err != nil {
				t.Fatal(err)
			}
			return Collect(o), k, s
		}
	}
	t.Fatalf("no Widget among the samples; missing: %v", o.Missing)
	return nil, nil, nil
}

func TestValuesFromRepository(t *testing.T) {
	c, k, sample := collect(t)
	fields, _ := checkedFields(t, k, sample.Manifest(), c)
	for path, want := range map[string]any{
		"spec.replicas": int64(2), "spec.flavor": "mint", "spec.color": "red", "spec.authSecret": "auth",
		"spec.url": "http://shop-test.example.com:8080/a", "spec.host": "192.0.2.7", "spec.note": "shop-test.example.com",
	} {
		if f := fields[path]; f.Source != delta.FromRepository || f.Values[0].Value != want {
			t.Errorf("%s = %v from %s, want %v", path, valuesOf(f), f.Source, want)
		}
	}
	for path, f := range fields {
		for _, change := range changesOf(f) {
			if got := text(t, delta.Apply(sample.Manifest(), change)); strings.Contains(got, "danger") || strings.Contains(got, "10000") || strings.Contains(got, ";") {
				t.Errorf("%s: %s", path, got)
			}
		}
	}
	if secret := fields["spec.authSecret"].Values[0].Objects[0]; asMap(secret["data"])["pin"] == nil {
		t.Errorf("%v lacks the key of the repository's Secret", secret)
	}
	ref := fields["spec.gadgetRef"].Values[0]
	if len(ref.Objects) != 1 || ref.Objects[0]["kind"] != "Gadget" || nameOf(ref.Objects[0]) != asMap(ref.Value)["name"] {
		t.Errorf("gadgetRef = %+v", ref)
	}
}

func TestKeysThatTheCodeReads(t *testing.T) {
	c, k, sample := collect(t)
	fields, _ := checkedFields(t, k, sample.Manifest(), c)
	got := map[string]any{}
	for path, f := range fields {
		if f.Source == delta.FromCode {
			got[path] = f.Values[0].Value
		}
	}
	want := map[string]any{
		`metadata.annotations["example.com/mode"]`: "fast", `metadata.annotations["example.com/hold"]`: "true",
		`metadata.annotations["example.com/exclusive-topology"]`: "kubernetes.io/hostname", `metadata.labels["example.com/managed"]`: "true",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestSamples(t *testing.T) {
	c, _, sample := collect(t)
	samples := c.Samples(sample, 5)
	var got []string
	for _, s := range samples {
		got = append(got, filepath.ToSlash(s.From))
	}
	if diff := cmp.Diff([]string{"internal/testdata/widget.json", "examples/auth.json"}, got); diff != "" {
		t.Fatal(diff)
	}
	if related := samples[1].Related; len(related) != 1 || related[0].GetName() != "auth" {
		t.Errorf("related = %v", related)
	}
	if len(c.Samples(sample, 1)) != 1 || (*Corpus)(nil).Samples(sample, 1) != nil {
		t.Error("the limit or a nil corpus is ignored")
	}
}

func TestHarmlessText(t *testing.T) {
	for _, test := range []struct{ field, text, want string }{
		{"x", "*/5 * * * *", "*/5 * * * *"},
		{"x", "v1.2.3", "v1.2.3"},
		{"x", "tls.crt", "tls.crt"},
		{"key", "topology.kubernetes.io/zone", "topology.kubernetes.io/zone"},
		{"image", "registry.test/a/b:1.2", "registry-test.example.com/a/b:1.2"},
		{"image", "redis:7", "registry.example.com/redis:7"},
		{"address", "cache:6379", "cache.example.com:6379"},
		{"x", "a=localhost:1,b=10.0.0.1", "a=localhost.example.com:1,b=192.0.2.1"},
		{"x", "fd00::1", ""},
		{"x", "file:///a", ""},
		{"x", "../a", ""},
		{"x", "a/../../b", ""},
		{"x", "$(a)", ""},
		{"x", "a b", ""},
		{"x", "10000", ""},
	} {
		if got, _ := harmlessText(test.field, test.text); got != test.want {
			t.Errorf("%s: %q became %q, want %q", test.field, test.text, got, test.want)
		}
	}
}

package discover

import (
	"crypto/tls"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

func findInFiles(t *testing.T, files map[string]string) *Operator {
	t.Helper()
	o, err := Find(testfiles.New(t, files), Options{Main: "cmd"})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestMatchingLabels(t *testing.T) {
	for selector, want := range map[string]string{
		"role=":                     "os=linux,role=",
		"os=linux,gpu":              "gpu=true,os=linux",
		"os notin (linux)":          "",
		"a in (x,y),a notin (x)":    "a=y,os=linux",
		"cores>4,cores<6,!os":       "cores=5",
		"a=x,a=y":                   "its requirements on the label a contradict each other",
		"os,!os":                    "its requirements on the label os contradict each other",
		"a in (x),a notin (x),b=ok": "its requirements on the label a contradict each other",
	} {
		set, err := synthesis.MatchingLabels(map[string]string{"os": "linux"}, selector)
		got := set.String()
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", selector, got, want)
		}
	}
}

// A wanted object is a renamed sample, with valid certificates in the Secret that it refers to.
func TestSuppliesCopiesASample(t *testing.T) {
	o := findInFiles(t, map[string]string{
		"cmd/main.go": mainFile, "config/crd/store.yaml": crdYAML("Store", "a.example"),
		"config/samples/store.yaml": "{apiVersion: a.example/v1, kind: Store, metadata: {name: etcd}, spec: {" +
			"cert: {secretRef: {name: tls, keyPath: tls.crt}}, key: {secretRef: {name: tls, keyPath: tls.key}}}}",
	})
	kind, _ := o.KindCalled("stores")
	var s Sample
	all, err := o.Supplies(&s, Want{Kind: kind, Namespace: "shop", Name: "default"})
	if err != nil || len(all) != 2 || all[0].Initial || !all[1].Initial {
		t.Fatalf("want an applied and an initial object, got %+v, %v", all, err)
	}
	never := func(engine.Ref) bool { return false }
	if !s.Add(all[0], never) || s.Add(all[1], never) || len(s.Related) != 2 || s.Related[1].Ref().String() != "Store shop/default" {
		t.Fatalf("want the Store once, after its Secret, got %v", s.Related)
	}
	value := func(key string) []byte {
		text, _ := base64.StdEncoding.DecodeString(s.Related[0].Object["data"].(map[string]any)[key].(string))
		return text
	}
	if _, err := tls.X509KeyPair(value("tls.crt"), value("tls.key")); err != nil || s.Related[0].GetNamespace() != "shop" {
		t.Errorf("want a key pair in the namespace shop, got %v, %v", s.Related[0], err)
	}
	if o.Samples[0].GetName() != "etcd" {
		t.Errorf("the repository's sample is now called %s", o.Samples[0].GetName())
	}
}

func TestSuppliesOfBuiltinKinds(t *testing.T) {
	o := findInFiles(t, map[string]string{
		"cmd/main.go":    mainFile,
		"other/role.yml": "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: reader}}",
	})
	for name, from := range map[string]string{
		"Node": "", "Namespace": "", "Pod": "", "Service": "", "Secret": "", "Deployment": "", "StatefulSet": "", "DaemonSet": "",
		"PersistentVolumeClaim": "", "IngressClass": "", "ServiceAccount": "", "ClusterRole": "other/role.yml",
		"Job": "", "CronJob": "", "PodDisruptionBudget": "", "HorizontalPodAutoscaler": "", "Ingress": "", "PersistentVolume": "",
	} {
		kind, _ := o.KindCalled(name)
		want := Want{Kind: kind, Name: "shop-reader"}
		if all, err := o.Supplies(&Sample{}, want); err != nil || len(all) == 0 || all[0].Object.From != from || all[0].Object.GetName() != want.Name {
			t.Errorf("%s: got %+v, %v", name, all, err)
		}
	}
	kind, _ := o.KindCalled("ReplicaSet")
	if all, err := o.Supplies(&Sample{}, Want{Kind: kind, Name: "a"}); all != nil || err != nil {
		t.Errorf("want no invalid ReplicaSet, got %+v, %v", all, err)
	}
}

func TestReadyStatus(t *testing.T) {
	const described = `{type: object, properties: {status: {type: object, properties: {
      readyToUse: {type: boolean}, paused: {type: boolean}, observedGeneration: {type: integer},
      phase: {type: string, enum: [Pending, Bound]},
      artifact: {type: object, required: [url], properties: {url: {type: string, format: uri}}},
      error: {type: object, required: [text], properties: {text: {type: string}}},
      conditions: {type: array, items: {type: object, properties: {type: {type: string, enum: [Ready]}, status: {type: string}}}}}}}}`
	const open = "{type: object, x-kubernetes-preserve-unknown-fields: true}"
	o := findInFiles(t, map[string]string{
		"cmd/main.go":            mainFile,
		"config/crd/source.yaml": strings.Replace(crdYAML("Source", "a.example"), open, described, 1),
		"config/crd/note.yaml":   crdYAML("Note", "a.example"),
	})
	want := map[string]any{
		"readyToUse": true, "observedGeneration": int64(1), "phase": "Bound", "artifact": map[string]any{"url": "https://example.com"},
		"conditions": []any{map[string]any{"type": "Ready", "status": "True"}},
	}
	if diff := cmp.Diff(want, synthesis.ReadyStatus(o.CRDs, apischema.GroupKind{Group: "a.example", Kind: "Source"})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := synthesis.ReadyStatus(o.CRDs, apischema.GroupKind{Group: "a.example", Kind: "Note"}); got != nil {
		t.Errorf("want no status for a kind without one, got %v", got)
	}
}

// Only another controller can excuse a finalizer that the operator does not remove.
func TestFinalizerOwner(t *testing.T) {
	const (
		adds       = `func add(o *O) { AddFinalizer(o, names.Hold) }`
		removes    = `func done(o *O) { util.RemoveFinalizer(o, names.Hold) }`
		filters    = `func done(f string) bool { return f != "a.example/hold" }`
		controller = `import _ "k8s.io/client-go/util/workqueue"; `
	)
	for name, c := range map[string]struct {
		operator, other string
		want            AbsentOwner
	}{
		"nobody removes it":          {adds, controller, AbsentOwner{}},
		"a sidecar removes it":       {adds, controller + removes, AbsentOwner{"sidecar", true}},
		"a sidecar filters it out":   {adds, controller + filters, AbsentOwner{"sidecar", true}},
		"a sidecar only mentions it": {adds, controller + adds, AbsentOwner{"sidecar", false}},
		"the operator can remove it": {adds + "; " + removes, controller + removes, AbsentOwner{}},
		"a command removes it":       {adds, removes, AbsentOwner{}},
	} {
		o := findInFiles(t, map[string]string{
			"go.mod": "module a.example/op", "names/names.go": `package names; const Hold = "a.example/hold"`,
			"cmd/main.go": `package main; import _ "a.example/op/ctl"`, "ctl/ctl.go": `package ctl; import "a.example/op/names"; ` + c.operator,
			"sidecar/main.go": "package main; " + c.other,
		})
		if got, _ := o.FinalizerOwner("a.example/hold", apischema.GroupKind{Kind: "Pod"}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestFinalizerOfAnotherProject(t *testing.T) {
	o := findInFiles(t, map[string]string{
		"cmd/main.go": mainFile, "config/crd/gear.yaml": crdYAML("Gear", "a.example"),
		"config/samples/gear.yaml": "{apiVersion: a.example/v1, kind: Gear, metadata: {name: one}}",
	})
	o.CRDs = append(o.CRDs, objects.Parse("", []byte(crdYAML("App", "apps.b.example")))...)
	app, gear := apischema.GroupKind{Group: "apps.b.example", Kind: "App"}, apischema.GroupKind{Group: "a.example", Kind: "Gear"}
	_, theirs := o.FinalizerOwner("prune.b.example", app)
	_, oursOnTheirs := o.FinalizerOwner("a.example/hold", app)
	_, ours := o.FinalizerOwner("a.example/hold", gear)
	if !theirs || oursOnTheirs || ours {
		t.Errorf("want an owner only for their finalizer on their kind, got %v, %v, %v", theirs, oursOnTheirs, ours)
	}
}

func TestSuppliesTakeBeforeTheyInvent(t *testing.T) {
	o := findIn(t, gearsAndBoxes, map[string]string{
		"config/samples/gear.yaml": gearOf("one", "secretName: mine"),
		"tests/gear.yaml":          gearOf("a", "secretName: theirs") + manifestOf("v1", "Secret", "theirs", "stringData: {endpoint: a}"),
	})
	kind, _ := o.KindCalled("Secret")
	supplies, err := o.Supplies(sampleOf(t, o, "Gear"), Want{Kind: kind, Namespace: "default", Name: "mine"})
	if err != nil || len(supplies) != 4 || supplies[2].Object.From != "" {
		t.Fatalf("want the test's Secret and then an invented one, each also as an initial object; got %v, %v", supplies, err)
	}
	if taken := supplies[0].Object; taken.GetName() != "mine" || taken.Data()["endpoint"] != "a" {
		t.Errorf("want the test's Secret under the wanted name, got %v", taken)
	}
}

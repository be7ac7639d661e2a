package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apischema "k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/lockstep"
	"github.com/vmreplay/vmreplay/sim/story/check"
	"github.com/vmreplay/vmreplay/sim/story/expr"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

func TestFind(t *testing.T) {
	o, err := Find("../../../fixtures/operator", Choice{})
	if err != nil {
		t.Fatal(err)
	}
	pod := lockstep.Pod{Args: []string{"-mistake=stale"}, Env: withUsual(map[string]string{"MISTAKE": "stale"}, "widgets"), Namespace: "widgets", Image: map[string]string{}, Files: map[string]string{},
		Certificates: []string{"/certs"}, Services: map[string]string{"hooks.widgets.svc:443": "9443"}}
	if diff := cmp.Diff(pod, o.Pod); diff != "" || o.Source != "config/manager" {
		t.Errorf("want a pod from config/manager, found one from %q (-want +got):\n%s", o.Source, diff)
	}
	stories := o.Stories()
	i := slices.IndexFunc(stories, func(s *Story) bool { return s.Slow })
	if i < 0 {
		t.Fatal("want a story with an overloaded API server")
	}
	if text, err := stories[i].YAML(); err != nil || !strings.Contains(string(text), "kube-apiserver.latency: 1s") {
		t.Errorf("want its setting, got %v\n%s", err, text)
	}
	if len(o.Programs) != 1 || o.Programs[0].Dir != "cmd" || len(o.Kinds) != 1 || len(o.Samples) != 1 || len(o.Missing) != 0 {
		t.Errorf("want the program cmd, a kind and its example, found %+v", o)
	}
}

// What does not look like the operator comes last; what is mounted has its text.
func TestFindInLargeRepositories(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"Dockerfile":          "RUN go build -o manager ./cmd/widgets\n",
		"cmd/widgets/main.go": "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"hack/gen/main.go":    "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"cmd/ctl/main.go":     "package main\nfunc main() {}\n",
		"chart/values.yaml":   "replicas: 3\n",
		"chart/t.yaml":        "apiVersion: v1\nkind: Secret\nmetadata: {name: {{ .Name }}}\n",
		"settings.yaml":       "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: widgets}\ndata: {a.yaml: 'leaderElect: true'}\n",
		"redundant.yaml":      "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: widgets-spare}\nspec: {template: {spec: {containers: [{name: manager, image: widgets}]}}}\n",
		"install.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: {name: widgets, namespace: widgets}
spec:
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec:
      volumes: [{name: settings, configMap: {name: settings}}, {name: cert, secret: {secretName: cert}}, {name: data, emptyDir: {}}]
      containers:
      - {name: proxy, image: proxy}
      - name: manager
        image: widgets
        command: [/manager, run]
        args: [--config=/etc/widgets/a.yaml, "--port=${WIDGETS_PORT:=:8443}", -leader-elect]
        env: [{name: ENABLE_LEADER_ELECTION, value: "true"}, {name: KUBE_CACHE_MUTATION_DETECTOR, value: "true"}, {name: KUBECONFIG, value: /proxy/config}]
        volumeMounts: [{name: settings, mountPath: /etc/widgets}, {name: cert, mountPath: /certs}, {name: data, mountPath: /data}]
`})
	o, err := Find(dir, Choice{})
	if err != nil {
		t.Fatal(err)
	}
	pod := lockstep.Pod{Command: "/manager", Args: []string{"run", "--config=/etc/widgets/a.yaml", "--port=:8443", "-leader-elect=false"}, Env: withUsual(map[string]string{"ENABLE_LEADER_ELECTION": "false"}, "widgets"), Namespace: "widgets",
		Image: map[string]string{}, Files: map[string]string{"/etc/widgets/a.yaml": "leaderElect: false", "/data/": ""}, Certificates: []string{"/certs"}, Services: map[string]string{}}
	if diff := cmp.Diff(pod, o.Pod); diff != "" {
		t.Errorf("the pod (-want +got):\n%s", diff)
	}
	if len(o.Installed) != 1 || o.Installed[0].GetName() != "settings" || len(o.Beside) > 0 {
		t.Errorf("want the settings beside the Deployment, and no second one, got %v and %v", o.Installed, o.Beside)
	}
	if got := o.programs(); got != "cmd/widgets, cmd/ctl, hack/gen" {
		t.Errorf("programs are %s", got)
	}
	if o, err = Find(dir, Choice{Main: "./cmd/ctl/", Args: []string{"--fake"}}); err != nil || o.Programs[0].Dir != "cmd/ctl" || !slices.Contains(o.Pod.Args, "--fake") {
		t.Errorf("want the program that was asked for, with its argument, got %v", err)
	}
	if _, err := Find(dir, Choice{Main: "cmd/none"}); err == nil || !strings.Contains(err.Error(), "cmd/widgets, cmd/ctl") {
		t.Errorf("want the programs that are there, got %v", err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "cmd")); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, "hack")); err != nil {
		t.Fatal(err)
	}
	if _, err := Find(dir, Choice{}); err == nil || !strings.Contains(err.Error(), "found no main function") {
		t.Errorf("want that there is no program, got %v", err)
	}
}

func TestSame(t *testing.T) {
	a := map[string]any{"kind": "A", "since": "2030-01-01T00:00:00Z", "n": int64(1), "list": []any{"x", "y"}, "observedGeneration": int64(2), "off": false, "runningHistories": []any{"Pending"}, "measured": []any{map[string]any{"phase": "Successful", "startedAt": "2030-01-01T00:00:00Z"}}, "secretsResourceVersion": map[string]any{"ca": "48"}, "credentialsVersion": "48", "version": "1.48", "ips": []any{"10.244.0.1"}, "url": "http://10.0.0.7:80", "net": "10.0.0.0/8", "key": "LS0tLS1CRUdJTiBSU0E="}
	b := map[string]any{"kind": "A", "since": "2030-01-01T00:00:00Z", "n": int64(2), "list": []any{"x"}, "observedGeneration": int64(2), "off": false, "runningHistories": []any{"Pending"}, "measured": []any{map[string]any{"phase": "Successful", "startedAt": "2030-01-01T00:00:00Z"}}, "secretsResourceVersion": map[string]any{"ca": "48"}, "credentialsVersion": "48", "version": "1.48", "ips": []any{"10.244.0.1"}, "url": "http://10.0.0.7:80", "net": "10.0.0.0/8", "key": "LS0tLS1CRUdJTiBSU0E="}
	got, _ := Same(a, b)
	if diff := cmp.Diff(map[string]any{"kind": "A", "off": false, "version": "1.48", "net": "10.0.0.0/8"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A sample's claims get volumes: the storage classes that it and what is beside it name are there, each once.
func TestStorageClasses(t *testing.T) {
	claims := []any{map[string]any{"spec": map[string]any{"storageClassName": "fast"}}}
	sample := Object{Unstructured: unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{"storage": map[string]any{"storageClass": "slow"}, "backup": map[string]any{"storageClass": "slow"}, "claims": claims},
	}}}
	beside := Object{Unstructured: unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"storageClassName": "own"}}}}
	own := Object{Unstructured: unstructured.Unstructured{Object: map[string]any{"kind": "StorageClass", "metadata": map[string]any{"name": "own"}, "provisioner": "own.example"}}}
	var names []string
	for _, class := range (&Operator{Samples: []Sample{{Object: sample, With: []Object{beside}}}, classes: []Object{own}}).storageClasses() {
		names = append(names, class.GetName()+" "+class.Object["provisioner"].(string))
	}
	if !slices.Equal(names, []string{"fast volumes.example", "own own.example", "slow volumes.example", "cluster-default volumes.example"}) {
		t.Errorf("want the classes fast and slow, and the repository's own, got %v", names)
	}
}

// A controller that is behind a feature runs, since there is an example for it.
func TestFeaturesOfKinds(t *testing.T) {
	for _, c := range []struct {
		args, want []string
		known      bool
	}{
		{[]string{"--feature-gates=Red=true", "-v"}, []string{"--feature-gates=Red=true,Widget=true", "-v"}, false},
		{[]string{"--feature-gates", "Red=true"}, []string{"--feature-gates", "Red=true,Widget=true"}, false},
		{[]string{"--feature-gates=Widget=false"}, []string{"--feature-gates=Widget=false"}, false},
		{nil, []string{"--feature-gates=Widget=true"}, true},
		{[]string{"--feature-gates=Widget=,Red="}, []string{"--feature-gates=Widget=true,Red=false"}, false}, // as a chart without values has them
		{[]string{"--feature-gates=BigWidget=false"}, []string{"--feature-gates=BigWidget=false,Widget=true"}, false},
		{nil, nil, false},
	} {
		o := &Operator{Samples: []Sample{{Object: documents("", []byte("{apiVersion: a/v1, kind: Widget}"))[0]}}, Pod: lockstep.Pod{Args: c.args, Env: map[string]string{"FEATURE_GATES": "Red=true,Widget="}}}
		found := &tree{mains: map[string][]string{}, packages: map[string][]string{}}
		found.read("features", []byte("package features\nconst (\n\tWidget featuregate.Feature = \"Widget\"\n\tWidgetColors featuregate.Feature = \"WidgetColors\"\n)"))
		found.takesGates = c.known
		if o.enable(found); !slices.Equal(o.Pod.Args, c.want) {
			t.Errorf("of %v want %v, got %v", c.args, c.want, o.Pod.Args)
		}
		if got := o.Pod.Env["FEATURE_GATES"]; got != "Red=true,Widget=true" {
			t.Errorf("want a feature that the installation leaves open, got %s", got)
		}
	}
}

// A kind that two groups have is named with its group; of Kubernetes' own, that is not needed.
func TestBind(t *testing.T) {
	o := &Operator{}
	for _, kind := range []string{"House one.example", "House two.example", "Service one.example", "Service two.example", "Roof one.example"} {
		name, group, _ := strings.Cut(kind, " ")
		o.Kinds = append(o.Kinds, documents("", []byte(definition(name, group)))...)
	}
	served := func(group string) []apischema.GroupVersion {
		return []apischema.GroupVersion{{Group: group, Version: "v1"}}
	}
	known := []expr.Kind{
		{Kind: "Service", Name: "Service", Standard: true, Served: served("")},
		{Kind: "Door", Name: "Door.two.example", Served: served("two.example")}, {Kind: "Door", Name: "Door", Served: served("one.example")},
		{Kind: "Roof", Name: "Roof", Served: served("one.example")},
	}
	bounds := []check.Bound{{Count: 1, Kind: "Roof", Under: "House"}, {Count: 2, Kind: "Service", By: "operator"}, {Count: 3, Kind: "Door"}}
	want := []check.Bound{{Count: 1, Kind: "Roof", Under: "House.one.example"}, {Count: 2, Kind: "Service", By: "operator"}, {Count: 3, Kind: "Door.one.example"}}
	story := Story{of: o}
	story.Bind(bounds, []check.KeepsMaking{{Kind: "House", By: "operator"}}, known)
	if diff := cmp.Diff(want, story.AtMost); diff != "" || story.Steady[0].Kind != "House.one.example" {
		t.Errorf("(-want +got):\n%s\n%v", diff, story.Steady)
	}
}

// What a controller evaluates is no template of a chart.
func TestTemplates(t *testing.T) {
	for value, isTemplate := range map[string]bool{
		"{{ .Values.url }}": true, "{{- include \"url\" . }}": true, "{{URL}}": true,
		"${{ outputs.url }}": false, "http://{{args.url}}": false, "{{ steps['url'] }}": false,
	} {
		text := fmt.Appendf(nil, "apiVersion: a/v1\nkind: Widget\nspec:\n  url: |\n    at %s\n", value)
		if got := len(documents("", text)) == 0; got != isTemplate {
			t.Errorf("%s: want a template: %v, got %v", value, isTemplate, got)
		}
	}
	if all := documents("", []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {url: \"{{.Name}}\"}}")); len(all) != 1 {
		t.Error("want the ConfigMap: its text is for the program that reads it")
	}
}

// Some repositories link to manifests of what they depend on.
func TestLinkedManifests(t *testing.T) {
	dir := t.TempDir()
	if err := Put(dir, "vendor/settings.yaml", []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")); err != nil {
		t.Fatal(err)
	}
	for from, to := range map[string]string{"linked.yaml": "vendor/settings.yaml", "nowhere.yaml": "gone.yaml"} {
		if err := os.Symlink(to, filepath.Join(dir, from)); err != nil {
			t.Fatal(err)
		}
	}
	if found, err := look(dir); err != nil || len(found.objects) != 1 || found.objects[0].From != "linked.yaml" {
		t.Errorf("want the ConfigMap, found %v, %v", found, err)
	}
}

// A project that shows its installation only in an example is installed like that.
func TestInstalledAsInAnExample(t *testing.T) {
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: NAME}\nspec: {template: {spec: {containers: [{name: NAME, image: NAME, args: [-v]}]}}}\n"
	dir := testfiles.New(t, map[string]string{
		"cmd/operator/main.go":         "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"example/operator/deploy.yaml": strings.ReplaceAll(deployment, "NAME", "gear-operator"),
		"example/shop/deploy.yaml":     strings.ReplaceAll(deployment, "NAME", "shop"),
	})
	o, err := Find(dir, Choice{})
	if err != nil || o.Source != "example/operator/deploy.yaml" || !slices.Equal(o.Pod.Args, []string{"-v"}) {
		t.Errorf("want the operator's example, got %v from %q", err, o.Source)
	}
}

// Of an installation in several forms, as for older servers and as a template of a script, one is
// installed. What a script makes several kinds of defines none.
func TestInstallationInSeveralForms(t *testing.T) {
	const whole = `apiVersion: v1
kind: ConfigMap
metadata: {name: gears, namespace: PLACE}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gear-operator, namespace: PLACE}
spec: {template: {spec: {containers: [{name: gear-operator, image: gear-operator}]}}}
`
	dir := testfiles.New(t, map[string]string{
		"cmd/operator/main.go":        "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"deploy/install-for-old.yaml": strings.ReplaceAll(whole, "PLACE", "old"),
		"deploy/install.yaml":         strings.ReplaceAll(whole, "PLACE", "gears"),
		"deploy/install.tmpl.yaml":    strings.ReplaceAll(whole, "PLACE", "${PLACE}"),
		"build/kind.yaml": "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: ${PLURAL}.gears.example\n" +
			"spec:\n  group: gears.example\n  names:\n    kind: ${KIND}\n    plural: ${PLURAL}\n",
	})
	o, err := Find(dir, Choice{})
	if err != nil || o.Source != "deploy/install.yaml" || len(o.Installed) != 1 || o.Installed[0].GetNamespace() != "gears" || len(o.Kinds) != 0 {
		t.Errorf("want the plain installation with its one ConfigMap, got %v, %q, %d kinds, %v", err, o.Source, len(o.Kinds), o.Installed)
	}
}

// A Deployment that a second file has once more, with more turned on, is installed after the first.
func TestInstalledInSteps(t *testing.T) {
	const (
		namespace  = "apiVersion: v1\nkind: Namespace\nmetadata: {name: gears}\n---\n"
		deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: gear-operator, namespace: gears}\n" +
			"spec: {template: {spec: {containers: [{name: gear-operator, image: gear-operator, args: [-v]}]}}}\n"
	)
	dir := testfiles.New(t, map[string]string{
		"cmd/operator/main.go":  "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"k8s/operator.yaml":     namespace + deployment,
		"k8s/with-teeth.yaml":   strings.Replace(deployment, "-v", "-v, --teeth", 1),
		"k8s/other-args.yaml":   strings.Replace(deployment, "-v", "-q, --teeth, --rust", 1),
		"k8s/operator-all.yaml": namespace + strings.Replace(deployment, "-v", "-v, --teeth, --one-namespace", 1),
	})
	o, err := Find(dir, Choice{})
	if err != nil || o.Source != "k8s/operator.yaml with with-teeth.yaml" || !slices.Equal(o.Pod.Args, []string{"-v", "--teeth"}) {
		t.Errorf("want the operator with teeth, got %v, %q from %q", err, o.Pod.Args, o.Source)
	}
}

// Manifests that a script fills in are passed over for a chart.
func TestInstalledByAScript(t *testing.T) {
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: gear-operator}\nspec: {template: {spec: {containers: [{name: gear-operator, image: gears, env: [{name: KIND, value: VALUE}]}]}}}\n"
	files := map[string]string{
		"cmd/operator/main.go": "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"deploy/operator.yaml": strings.ReplaceAll(deployment, "VALUE", "$KIND"),
	}
	for _, want := range []string{"$KIND", "round"} {
		o, err := Find(testfiles.New(t, files), Choice{})
		if err != nil || o.Pod.Env["KIND"] != want {
			t.Errorf("want KIND to be %s, got %v, %q from %q", want, err, o.Pod.Env["KIND"], o.Source)
		}
		files["chart/Chart.yaml"] = "apiVersion: v2\nname: some-gears\nversion: 1.0.0\n"
		files["chart/templates/operator.yaml"] = strings.ReplaceAll(deployment, "VALUE", "round")
	}
}

func TestPodClasses(t *testing.T) {
	naming := func(class string) Object {
		return Object{Unstructured: unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"priorityClassName": class, "runtimeClassName": "box"}}}}
	}
	var names []string
	for _, class := range (&Operator{Samples: []Sample{{Object: naming("high")}}, Installed: []Object{naming("system-node-critical"), naming("own")}}).podClasses() {
		names = append(names, class.GetName())
	}
	if !slices.Equal(names, []string{"high", "own", "box"}) {
		t.Errorf("want the classes that no cluster has, got %v", names)
	}
}

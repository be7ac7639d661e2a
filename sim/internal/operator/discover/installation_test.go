package discover

import (
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// An installation in an example is used if the project has no other.
func TestInstallationFromAnExample(t *testing.T) {
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: NAME}\nspec: {template: {spec: {containers: [{name: NAME, image: NAME, args: [-v]}]}}}\n"
	dir := testfiles.New(t, map[string]string{
		"cmd/operator/main.go":         "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"example/operator/deploy.yaml": strings.ReplaceAll(deployment, "NAME", "gear-operator"),
		"example/shop/deploy.yaml":     strings.ReplaceAll(deployment, "NAME", "shop"),
	})
	o, err := Find(dir, Options{})
	if err != nil || o.Source != "example/operator/deploy.yaml" || !slices.Equal(o.Pod.Args, []string{"-v"}) {
		t.Errorf("want the example that installs the operator, got %v from %q", err, o.Source)
	}
}

// Of several variants of an installation, such as one for older servers and a script's template,
// the plain one is used. A template for several CRDs defines no kind.
func TestInstallationVariants(t *testing.T) {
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
	o, err := Find(dir, Options{})
	if err != nil || o.Source != "deploy/install.yaml" || len(o.Installed) != 1 || o.Installed[0].GetNamespace() != "gears" || len(o.CRDs) != 0 {
		t.Errorf("want the plain installation with its one ConfigMap, got %v, %q, %d kinds, %v", err, o.Source, len(o.CRDs), o.Installed)
	}
}

// A file with the same Deployment and more arguments is another installation, which the user can select.
func TestVariantWithMoreArguments(t *testing.T) {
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
	o, err := Find(dir, Options{})
	if err != nil || o.Source != "k8s/operator.yaml" || !slices.Equal(o.Pod.Args, []string{"-v"}) {
		t.Fatalf("want the main manifest's arguments, got %v, %+v", err, o)
	}
	o, err = Find(dir, Options{Installation: "k8s/with-teeth.yaml"})
	if err != nil || !slices.Equal(o.Pod.Args, []string{"-v", "--teeth"}) {
		t.Errorf("want the variant's arguments, got %v, %+v", err, o)
	}
}

// A chart is preferred to manifests that a script must fill in.
func TestChartBeatsScriptTemplate(t *testing.T) {
	const deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: gear-operator}\nspec: {template: {spec: {containers: [{name: gear-operator, image: gears, env: [{name: KIND, value: VALUE}]}]}}}\n"
	files := map[string]string{
		"cmd/operator/main.go": "package main\nimport _ \"sigs.k8s.io/controller-runtime\"\nfunc main() {}\n",
		"deploy/operator.yaml": strings.ReplaceAll(deployment, "VALUE", "$KIND"),
	}
	for _, want := range []string{"$KIND", "round"} {
		o, err := Find(testfiles.New(t, files), Options{})
		if err != nil || o.Pod.Env["KIND"] != want {
			t.Errorf("want KIND to be %s, got %v, %q from %q", want, err, o.Pod.Env["KIND"], o.Source)
		}
		files["chart/Chart.yaml"] = "apiVersion: v2\nname: some-gears\nversion: 1.0.0\n"
		files["chart/templates/operator.yaml"] = strings.ReplaceAll(deployment, "VALUE", "round")
	}
}

// An installation may include objects of the operator's own kinds. An invalid one is dropped and
// reported.
func TestCustomResourcesInTheInstallation(t *testing.T) {
	o, err := Find("testdata/charted", Options{})
	if err != nil {
		t.Fatal(err)
	}
	o.Installed = objects.ParseConcrete("", []byte(`
{apiVersion: gears.example/v1, kind: Ring, metadata: {name: settings}, spec: {teeth: 6, size: small, metal: TIN}}
---
{apiVersion: gears.example/v1, kind: Ring, metadata: {name: wrong}, spec: {teeth: many}}`))
	o.Installed, o.Missing, _ = dropRejected(o.Installed, o.CRDs)
	if missing := o.Missing[len(o.Missing)-1]; !strings.Contains(missing, "Ring wrong of the installation, which the API server rejects: ") {
		t.Errorf("want a message about the invalid Ring, got %s", missing)
	}
	rings := slices.DeleteFunc(o.InitialObjects(), func(o objects.RepositoryObject) bool { return o.GetKind() != "Ring" })
	if len(rings) != 1 || rings[0].GetName() != "settings" {
		t.Errorf("want only the valid Ring, got %v", rings)
	}
}

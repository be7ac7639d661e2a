package discover

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const operatorRole = "---\n{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: operator}, rules: [{apiGroups: [example.com], resources: [gears], verbs: [get]}]}\n"

// findIn runs Find on a module example.com/gears with the given files.
func findIn(t *testing.T, files ...map[string]string) *Operator {
	t.Helper()
	all := map[string]string{"go.mod": "module example.com/gears\n", "main.go": mainFile}
	for _, some := range files {
		maps.Copy(all, some)
	}
	o, err := Find(testfiles.New(t, all), Options{})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestDocumentedInstallation(t *testing.T) {
	files := map[string]string{
		"config/default/kustomization.yaml": "resources: [operator.yaml]",
		"config/default/operator.yaml":      operatorDeployment + operatorRole,
		"config/prod/kustomization.yaml":    "{resources: [../default], namespace: gears}",
		"config/dev/kustomization.yaml":     "{resources: [../default], namespace: dev}",
		"config/bare/kustomization.yaml":    "resources: [operator.yaml]",
		"config/bare/operator.yaml":         operatorDeployment,
		"dist/install.yaml":                 operatorDeployment + operatorRole,
		"helm/Chart.yaml":                   "{apiVersion: v2, name: gears-chart, version: 1.0.0}",
		"helm/templates/operator.yaml":      operatorDeployment + operatorRole,
		"docs/install.md":                   "Run `kubectl apply -k config/prod`.",
		"Makefile": "OVERLAY ?= prod\nPLACE = config/$(OVERLAY)\nKUSTOMIZE = $(shell pwd)/bin/kustomize\n" +
			"deploy: tools apply ## Deploys it: all of it\ntools: deploy\napply:\n\t@$(KUSTOMIZE) build $(PLACE) | \\\n\t  $(KUBECTL) apply -f -\n" +
			"nested:\n\t$(MAKE) apply\nundeploy:\n\t$(KUSTOMIZE) build config/prod | kubectl delete -f -\n",
	}
	const undocumented = ""
	for commands, want := range map[string]string{
		"kubectl apply -k config/prod/":                                                   "config/prod",
		"$ kubectl apply --server-side \\\n  --kustomize='./config/prod'":                 "config/prod",
		"cd config/prod && kustomize build . | kubectl create -f -":                       "config/prod",
		"kubectl apply -k github.com/acme/gears/config/prod?ref=v1.0.0":                   "config/prod",
		"kubectl apply -k https://git.example/acme/gears.git//config/prod":                "config/prod",
		"kubectl apply -f https://raw.example/acme/gears/refs/heads/v1/dist/install.yaml": "dist/install.yaml",
		"kubectl apply -f dist":     "dist/install.yaml",
		"helm install gears ./helm": "helm",
		"helm -n gears upgrade --install gears oci://charts.example/gears-chart:1.0": "helm",
		"make deploy":                 "config/prod",
		"make nested":                 "config/prod",
		"make deploy OVERLAY=default": "config/default",
		"```\nSee [the guide](docs/install.md#1-first).\n```":            "config/prod",
		"make deploy\nhelm install gears acme/gears-chart":               "helm",
		"kubectl apply -k config/prod\nkubectl apply -k config/default":  "config/default",
		"helm install gears acme/other\nkubectl apply -k config/prod":    "config/prod",
		"kubectl apply -f https://raw.example/a/b/v1/dist/install.yaml":  undocumented,
		"kubectl apply -k config/bare\nkubectl apply -k config/dev":      undocumented,
		"make undeploy\n# kubectl apply -k config/prod":                  undocumented,
		"kubectl apply -k ../config/prod\nmake\nmake missing\ncd\n; = '": undocumented,
	} {
		o := findIn(t, files, map[string]string{"README.md": "# Gears\n\n```sh\n" + commands + "\n```\n"})
		if want == undocumented && (o.Documented || o.Source != "config/default") || want != undocumented && (!o.Documented || o.Source != want) {
			t.Errorf("%s\nwant %q, got %q, documented: %v", commands, want, o.Source, o.Documented)
		}
	}
}

// A kustomization for a catalog includes the samples. They are not installed, and so are no reason to try it.
func TestSamplesAreNotInstalled(t *testing.T) {
	gear := func(name, spec string) string {
		return "---\n{apiVersion: example.com/v1, kind: Gear, metadata: {name: " + name + "}, spec: {" + spec + "}}\n"
	}
	files := map[string]string{
		"config/default/kustomization.yaml": "resources: [operator.yaml]",
		"config/default/operator.yaml":      operatorDeployment + operatorRole + "---" + crdYAML("Gear", "example.com") + gear("settings", "teeth: 1"),
		"config/samples/kustomization.yaml": "{resources: [gear.yaml], namePrefix: my-}",
		"config/samples/gear.yaml":          gear("one", "teeth: 6"),
		"config/catalog/kustomization.yaml": "resources: [../default, ../samples, entry.yaml]",
		"config/catalog/entry.yaml":         "{apiVersion: catalog.example/v1, kind: Entry, metadata: {name: gears}}",
	}
	if others := findIn(t, files).OtherInstallations(); len(others) > 0 {
		t.Errorf("want no other installation, got %v", others)
	}
	o := findIn(t, files, map[string]string{"README.md": "`kubectl apply -k config/catalog`"})
	gears := slices.DeleteFunc(installedNames(o), func(name string) bool { return !strings.HasPrefix(name, "Gear") })
	if o.Source != "config/catalog" || !slices.Equal(gears, []string{"Gear /settings"}) {
		t.Errorf("want config/catalog with only its own Gear, got %s with %v", o.Source, gears)
	}
}

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

const shopScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: shop}
given: {fakes: cluster, fixtures: [ovn/two-nodes, ovn/port]}
timeline:
  - {name: noted, at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: note}, data: {a: first}}}
  - {at: 1s, patch: {kind: ConfigMap, name: default/note, merge: {data: {a: second}}}}
  - {at: 2s, delete: {kind: ConfigMap, name: default/note}}
  - at: 3s
    apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: {namespace: default, name: shop}
      spec:
        replicas: 2
        selector: {matchLabels: {app: shop}}
        template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: web, image: web}]}}
until: 20s
expect: [{name: runs, eventually: 'pods().size() == 2', within: 10s}]
`

func TestShowObjects(t *testing.T) {
	file := filepath.Join(t.TempDir(), "shop.yaml")
	if err := os.WriteFile(file, []byte(shopScenario), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		object, at string
		code       int
		want       string
	}{
		{"Deployment default/shop", "", 0, `\A# Deployment default/shop at 20s, last written at .*\n  readyReplicas: 2\n`},
		{"PODS", "", 0, `\A# Pod default/shop-.*\n---\n# Pod default/shop-`},
		{"replica* shop-*", "", 0, `\nkind: ReplicaSet\n`},
		{"port", "0s", 0, `vm.default at 0s, unchanged since the start`},
		{"namespace default", "", 0, `\A# Namespace default at 20s, unchanged since the start`},
		{"cm note", "noted", 0, `a: first`},
		{"cm note", "1s", 0, `a: second`},
		{"cm note", "", 2, `no such object at 20s: ConfigMap default/note is created at 1s, deleted at 2s`},
		{"Deployment default/shpo", "", 2, `did you mean "default/shop"`},
		{"Deploymnet", "", 2, `did you mean "Deployment"`},
		{"Job", "", 2, `never has an object of the kind Job`},
		{"deploy/shop", "", 2, `expected a kind and an optional name`},
		{"Pod", "1h", 2, `the end of the run at 20s, found 1h`},
		{"Pod", "soon", 2, `timeline \(noted\), found "soon"`},
		{"Pod", "100000", 2, `expected a step from 1 to \d+, found 100000`},
		{"cm note", "1s", 0, `\n#   1s, step \d+: created by user\n#   1s, step \d+: changed by user\n#     data.a: first -> second\n\z`},
	} {
		code, out, err := callCalmly(t, "show", file, "--object", c.object, "--at", c.at)
		if code != c.code || !regexp.MustCompile("(?s)"+c.want).MatchString(out+err) {
			t.Errorf("%+v: got the exit code %d and\n%s%s", c, code, out, err)
		}
		if _, again, _ := callCalmly(t, "show", file, "--object", c.object, "--at", c.at); again != out {
			t.Errorf("%+v: a second run prints\n%s\ninstead of\n%s", c, again, out)
		}
	}
	if code, _, err := callCalmly(t, "show", file, "--at", "1s"); code != 2 {
		t.Errorf("--at without --object: got the exit code %d and %s", code, err)
	}
}

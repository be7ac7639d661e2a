package simulator_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const hookedScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: hooked}
given:
  webhooks: [WEBHOOKS]
  objects:
    - {apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: default}}
    - apiVersion: admissionregistration.k8s.io/v1
      kind: MutatingWebhookConfiguration
      metadata: {name: hooks}
      webhooks:
        - name: maps.example.com
          clientConfig: {service: {name: hooks, namespace: system}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]
          sideEffects: None
          admissionReviewVersions: [v1]
timeline:
  - {at: 1s, patch: {kind: ConfigMap, name: default/a, merge: {data: {a: "1"}}}}
expect:
  - {name: changed, eventually: 'configmap("default/a").data == {"a": "1", "by": "webhook"}', within: 2s}
until: 5s
`

func TestWebhooksOfAScenario(t *testing.T) {
	for _, tc := range []struct{ name, webhooks, red, remark string }{
		{"changes", `{name: maps.example.com, patch: "[{op: add, path: /data/by, value: webhook}]"}`, "", ""},
		{"refuses", `{name: maps.example.com, deny: not today}`, `admission webhook "maps.example.com" denied the request: not today`, ""},
		{"down", `{name: maps.example.com, down: true}`, `failed calling webhook "maps.example.com": failed to call webhook: Post "https://hooks.system.svc:443?timeout=10s": dial tcp: connection refused`, ""},
		{"unserved", ``, "data", "webhooks: [{name: maps.example.com}]"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			text := strings.Replace(hookedScenario, "WEBHOOKS", tc.webhooks, 1)
			scenarios, err := toySimulator(t).Load(filepath.Join(testfiles.New(t, map[string]string{"hooked.yaml": text}), "hooked.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			r := sim.Judge(t, scenarios[0], "none", sim.Options{Seed: 1})
			var said []string
			for _, c := range r.Checks {
				if !c.OK {
					said = append(said, c.Message)
				}
			}
			if all := strings.Join(said, "\n"); r.Red() != (tc.red != "") || !strings.Contains(all, tc.red) {
				t.Errorf("want %q, got %v: %s", tc.red, r.Failed(), all)
			}
			if all := strings.Join(r.Remarks, "\n"); (all != "") != (tc.remark != "") || !strings.Contains(all, tc.remark) {
				t.Errorf("want the remark %q, got %q", tc.remark, all)
			}
		})
	}
}

package oracle_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim"
)

const scenarioWithAWebhook = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: history}
given:
  webhooks: [{name: maps.example.com, ANSWER}]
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
  - {name: edit, at: 1s, mayBeRejected: true, patch: {kind: ConfigMap, name: default/a, merge: {data: {a: "1"}}}}
  - {name: later, once: edit, mark: true}
expect: [{name: settled, pathIndependent: true}]
until: 1m
`

func TestAnEventThatMayBeRejected(t *testing.T) {
	for answer, rejects := range map[string]bool{"deny: not today": true, "down: true": false} {
		scenario := load(t, strings.Replace(scenarioWithAWebhook, "ANSWER", answer, 1))
		for range 2 {
			r := sim.Judge(t, scenario, "none", sim.Options{Seed: 1})
			if remarked := strings.Contains(strings.Join(r.Remarks, "\n"), "event edit is rejected"); r.Red() == rejects || remarked != rejects {
				t.Errorf("%s: want a pass with a remark only for a rejection, got the failed checks %q and the remarks %q", answer, r.Failed(), r.Remarks)
			}
		}
	}
}

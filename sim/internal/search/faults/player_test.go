package faults

import "testing"

// If a timeline event fails, the final state lacks its effect. That does not count as a bug in the
// code under test.
func TestUnplayed(t *testing.T) {
	const text = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: story}
timeline:
  - {at: 1s, patch: {kind: ConfigMap, name: default/a, merge: {data: {a: b}}}}
expect:
  - {name: same-end, ends: [{apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: a}}]}
until: 5s
`
	if o := playerFor(t, scenarioFile(t, text), "none", web).PlayOne(nil); o.Red || !o.Unplayed {
		t.Errorf("want an incomplete timeline and no failure, got %+v", o)
	}
}

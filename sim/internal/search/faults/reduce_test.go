package faults

import (
	"context"
	"strings"
	"testing"
)

// Reducing a scenario that fails without faults keeps the events without which it would fail
// differently.
func TestReduceWithoutFaults(t *testing.T) {
	const text = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: story}
timeline:
  - {at: 1s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: a}, data: {color: red}}}
  - {at: 2s, apply: {apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: b}}}
expect:
  - {name: same-end, ends: [{apiVersion: v1, kind: ConfigMap, metadata: {namespace: default, name: a}, data: {color: grey}}]}
until: 5s
`
	p := playerFor(t, scenarioFile(t, text), "none", web)
	r, err := NewSearch(p, p.Runner(), Options{Budget: 1, Depth: 1}).Do(context.Background())
	if err != nil || len(r.Findings) != 1 {
		t.Fatalf("want one finding, got %v and %+v", err, r)
	}
	if f := r.Findings[0]; len(f.Dropped) != 1 || !strings.Contains(f.Message, "red") {
		t.Errorf("want a ConfigMap that is red, and the other one left out, got %v and %q", f.Dropped, f.Message)
	}
}

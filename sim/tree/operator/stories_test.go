package operator

import (
	"strings"
	"testing"
)

// Where two groups have a kind, each has its own stories.
func TestCall(t *testing.T) {
	o := Operator{}
	for _, of := range []string{"apiVersion: gears.example/v1, kind: Gear", "apiVersion: meta.gears.example/v1, kind: Gear", "apiVersion: gears.example/v1, kind: Mill"} {
		o.Samples = append(o.Samples, Sample{Object: objects("", []byte("{"+of+", metadata: {name: one}}"))[0]})
	}
	for i, want := range []string{"gear-gears-example", "gear-meta-gears-example", "mill"} {
		if got := o.call(&o.Samples[i]); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

// Nobody may make the Secrets that an example's pods mount.
func TestPodsWaitForNoSecret(t *testing.T) {
	sample := &Sample{Object: objects("", []byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: one}}"))[0]}
	text, err := (&Story{of: &Operator{}, Sample: sample}).YAML()
	if err != nil || !strings.Contains(string(text), "- startWithout:\n    - '*'") {
		t.Errorf("want all pods to start without any, got %v:\n%s", err, text)
	}
}

package discover

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/lockstep"
)

// A feature gate that is named after the kind of a sample is enabled.
func TestEnableFeatures(t *testing.T) {
	for _, c := range []struct {
		args, want []string
		known      bool
	}{
		{[]string{"--feature-gates=Red=true", "-v"}, []string{"--feature-gates=Red=true,Widget=true", "-v"}, false},
		{[]string{"--feature-gates", "Red=true"}, []string{"--feature-gates", "Red=true,Widget=true"}, false},
		{[]string{"--feature-gates=Widget=false"}, []string{"--feature-gates=Widget=false"}, false},
		{nil, []string{"--feature-gates=Widget=true"}, true},
		{[]string{"--feature-gates=Widget=,Red="}, []string{"--feature-gates=Widget=true,Red=false"}, false}, // empty gate values, as rendered by a chart that does not define them
		{[]string{"--feature-gates=BigWidget=false"}, []string{"--feature-gates=BigWidget=false,Widget=true"}, false},
		{nil, nil, false},
	} {
		o := &Operator{Samples: []Sample{{Object: concreteObjects("", []byte("{apiVersion: a/v1, kind: Widget}"))[0]}}, Pod: lockstep.Pod{Args: c.args, Env: map[string]string{"FEATURE_GATES": "Red=true,Widget="}}}
		found := &goCode{mains: map[string][]string{}, packages: map[string][]string{}}
		found.addGoFile("features", []byte("package features\nconst (\n\tWidget featuregate.Feature = \"Widget\"\n\tWidgetColors featuregate.Feature = \"WidgetColors\"\n)"))
		found.hasGatesFlag = c.known
		if found.enableFeatures(&o.Pod, o.Samples); !slices.Equal(o.Pod.Args, c.want) {
			t.Errorf("of %v want %v, got %v", c.args, c.want, o.Pod.Args)
		}
		if got := o.Pod.Env["FEATURE_GATES"]; got != "Red=true,Widget=true" {
			t.Errorf("want the gate without a value to be enabled, got %s", got)
		}
	}
}

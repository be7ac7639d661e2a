package behaviour_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/history/behaviour"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

func TestYAML(t *testing.T) {
	ref := func(kind string) engine.Ref { return engine.Ref{Kind: kind, Namespace: "default", Name: "shop"} }
	got := behaviour.YAML([]oracle.Difference{
		{Object: ref("Service"), Change: oracle.Missing},
		{Object: ref("ConfigMap"), Field: "data.config", Change: oracle.Changed, Expected: "a\nb\nc\n", Found: "a\nB\nc\n"},
		{Object: ref("Secret"), Field: "data.password", Change: oracle.Changed, Expected: "b2xk", Found: "bmV3"},
		{Object: ref("ConfigMap"), Field: "metadata.labels.tier", Change: oracle.Extra, Found: "true"},
	})
	want := []string{
		"- Service default/shop",
		"  ConfigMap default/shop:",
		"    data.config: |",
		"-     b",
		"+     B",
		`+   metadata.labels.tier: "true"`,
		"  Secret default/shop:",
		"-   data.password: (hidden)",
		"+   data.password: (hidden)",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

package discover

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

func TestVariableValues(t *testing.T) {
	o := &Operator{
		manifests: objects.Parse("dev.yaml", []byte(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: a},
  spec: {template: {spec: {containers: [{name: a, env: [{name: SITE_NAME, value: north}, {name: BROKER_URL, value: "amqp://broker.example:5672"}]}]}}}}`)),
	}
	var got []string
	for _, name := range []string{"BROKER_URL", "KEY_FILE", "SITE_NAME", "WATCHED_NAMESPACES"} {
		for _, v := range VariableValues(o, name) {
			got = append(got, v.Arg+" "+v.From)
		}
	}
	want := []string{
		"BROKER_URL=amqp://amqp.default.svc:5672 as in dev.yaml", "BROKER_URL=http://broker-url.default.svc from its name",
		"SITE_NAME=north as in dev.yaml", "SITE_NAME=example from its name",
		"WATCHED_NAMESPACES=example from its name",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

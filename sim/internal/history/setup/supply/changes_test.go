package supply

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

func TestChangesAreOfTheFieldsThatTheCodeReads(t *testing.T) {
	const pods = "selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, image: a}]}}"
	for name, c := range map[string]struct {
		code, kind, fields string
		// generated holds paths, and decisive holds paths with values.
		generated, decisive []string
	}{
		"a custom kind": {
			`println(o.Spec.Image, o.Spec.Mode == "fast", o.Spec.Mode == tasks.Slow, o.Spec.Paused, o.Spec.Retries, o.Spec.Zone, o.Labels, o.Status.Phase)`,
			"Task", "spec: {retries: 2}, status: {phase: Ready}",
			[]string{"spec.image", "spec.mode", "spec.retries"}, []string{"spec.mode=fast", "spec.paused=true", "spec.retries=0"},
		},
		"a block that the code copies, without the name of an unknown object": {
			"println(o.Spec.QueueRef)", "Task", "spec: {queueRef: {}}", []string{"spec.queueRef.alias", "spec.queueRef.region"}, nil,
		},
		"a kind without a schema": {"println(o.Spec.Size)", "Blob", "spec: {size: 2, color: red}", []string{"spec.size"}, []string{"spec.size=0"}},
		"only the scalars of a built-in kind": {
			"println(o.Spec.Replicas, o.Spec.Template.Spec.Containers[0].Image)", "Deployment", "spec: {replicas: 1, " + pods + "}",
			[]string{"spec.replicas"}, []string{"spec.replicas=0"},
		},
		"the first key of a Secret": {"", "Secret", "data: {user: YQ==, password: YQ==}", []string{"data.password"}, nil},
		"an invalid object":         {"println(o.Spec.Retries)", "Task", "spec: {retries: many}", nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			manifest := manifestOf(t, c.kind, "input", c.fields)
			generated, decisive := surroundingsOf(t, programOf(c.code), nil).Changes(action.Input{Manifest: manifest})
			var paths []string
			for _, change := range generated {
				if paths = append(paths, change.Path.String()); jsonobj.Equal(delta.Apply(manifest, change), manifest) {
					t.Errorf("%s keeps its value %v", change.Path, change.Value)
				}
			}
			wantEqual(t, c.generated, slices.Sorted(slices.Values(paths)))
			wantEqual(t, c.decisive, slices.Sorted(slices.Values(describeChanges(decisive))))
			wantEqual(t, manifestOf(t, c.kind, "input", c.fields), manifest)
		})
	}
}

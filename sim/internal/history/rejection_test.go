package history

import (
	"slices"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

func TestOnlyTheInputOfAFindingMayBeRejected(t *testing.T) {
	var widgets objects.RepositoryObject
	widgets.Object = map[string]any{"spec": map[string]any{"names": map[string]any{"kind": "Widget"}}}
	for failed, want := range map[string][]string{"admitted-works": {"created", "edited"}, oracle.PathIndependent: {"edited"}} {
		doc, err := yamledit.Parse([]byte(`timeline:
  - {name: secret, apply: {kind: Secret}}
  - {name: created, apply: {kind: Widget}}
  - {name: edited, patch: {kind: Widget}}
  - {name: deleted, delete: {kind: Widget}}
`))
		if err != nil {
			t.Fatal(err)
		}
		AllowRejection(doc.Root, []objects.RepositoryObject{widgets}, failed)
		var got []string
		for _, event := range yamledit.Field(doc.Root, "timeline").Content {
			if yamledit.Text(event, "mayBeRejected") == "true" {
				got = append(got, yamledit.Text(event, "name"))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: want %q, got %q", failed, want, got)
		}
	}
}

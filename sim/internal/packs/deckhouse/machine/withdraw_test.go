package machine

import (
	"testing"

	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// TestWithdrawnStart switches a VM off while a start request is pending. Variant Level withdraws
// the request; the other variants leave it.
func TestWithdrawnStart(t *testing.T) {
	const withdrawal = `[{"op":"test","path":"/status/stateChangeRequests","value":[{"action":"Start"}]},{"op":"remove","path":"/status/stateChangeRequests"}]`
	for _, c := range []struct {
		name    string
		variant Variant
		absent  bool
		action  []kubevirtv1.StateChangeRequestAction
		want    []string
		body    string
	}{
		{name: "instance there", variant: Level, action: []kubevirtv1.StateChangeRequestAction{kubevirtv1.StartRequest}, want: []string{startWrite, "DELETE kvvmi"}, body: withdrawal},
		{name: "instance gone", variant: Level, absent: true, action: []kubevirtv1.StateChangeRequestAction{kubevirtv1.StartRequest}, want: []string{startWrite}, body: withdrawal},
		{name: "only a stop asked for", variant: Level, action: []kubevirtv1.StateChangeRequestAction{kubevirtv1.StopRequest}, want: []string{"DELETE kvvmi"}},
		{name: "another variant", variant: Placement, action: []kubevirtv1.StateChangeRequestAction{kubevirtv1.StartRequest}, want: []string{"DELETE kvvmi"}},
		{name: "another variant, instance gone", variant: Placement, absent: true, action: []kubevirtv1.StateChangeRequestAction{kubevirtv1.StartRequest}},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := runningParts(t, v1alpha2.AlwaysOffPolicy)
			if c.absent {
				instanceGone(x)
			}
			pendingRequests(c.action...)(x)
			inWorld(t, c.variant, func(w *world) {
				if got := w.transport.body(startWrite); got != c.body {
					t.Errorf("the request for a change of state is\n%s\nwant\n%s", got, c.body)
				}
				w.wantWrites(c.want...)
				kvvm, _ := get(w, x.kvvm)
				if left := len(kvvm.Status.StateChangeRequests) > 0; left != (c.body == "") {
					t.Errorf("requests left: %v, want %v", left, c.body == "")
				}
			}, x.objects()...)
		})
	}
}

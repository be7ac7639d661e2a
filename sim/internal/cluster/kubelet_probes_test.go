package cluster_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
)

func TestALabelEndsReadyNever(t *testing.T) {
	in := func(state string) labels.Selector { return labels.Set{"state": state}.AsSelector() }
	for range 2 {
		r := startKubeletWith(t, strings.Replace(plainPod, "uid: pod-1", "uid: pod-1, labels: {state: waiting}", 1), kubelet.Options{
			StartLatency: time.Second,
			Pods:         []kubelet.Behaviour{{Match: in("waiting"), Ready: new(kubelet.Never)}, {Match: in("starting"), Ready: new(15 * time.Second)}},
		})
		var ready []bool
		for i, state := range []string{"waiting", "of-no-rule", "of-no-rule", "starting", "started"} {
			if _, err := r.API.Patch(podRef, types.MergePatchType, []byte(`{"metadata":{"labels":{"state":"`+state+`"}}}`), ""); err != nil {
				t.Fatal(err)
			}
			r.Engine.Advance(time.Duration(i+1) * 10 * time.Second)
			ready = append(ready, fakekit.String(fakekit.Condition(r.Object("Pod", "default/one"), "Ready"), "status") == "True")
		}
		if want := []bool{false, false, false, false, true}; !slices.Equal(ready, want) {
			t.Errorf("want the readiness %v every 10 s, got %v", want, ready)
		}
	}
}

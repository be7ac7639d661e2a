package machine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// containsAll reports whether text contains all of the words.
func containsAll(text string, words ...string) bool {
	for _, word := range words {
		if !strings.Contains(text, word) {
			return false
		}
	}
	return true
}

// TestLevelDeletesWhatItSaw checks that the delete request has the pod's UID and resourceVersion as
// preconditions.
func TestLevelDeletesWhatItSaw(t *testing.T) {
	inWorld(t, Level, func(w *world) {
		pod, _ := get(w, newPod(newVM()))
		freeVM(w)
		body := w.transport.body("DELETE pod")
		if !containsAll(body, `"uid":"uid-pod"`, `"resourceVersion":"`+pod.ResourceVersion+`"`) {
			t.Errorf("the deletion is %s, want preconditions of UID uid-pod and version %s", body, pod.ResourceVersion)
		}
		kvvm, _ := get(w, newKVVM(t, newVM(), ""))
		if got := kvvm.Annotations[AnnReplacedInstance]; got != "uid-kvvmi" {
			t.Errorf("annotation %s is %q, want uid-kvvmi", AnnReplacedInstance, got)
		}
	}, waiting(t)...)
}

// TestLevelLeavesBoundPods checks that a bound pod survives when the controller's stale cache still
// shows it unbound.
func TestLevelLeavesBoundPods(t *testing.T) {
	inWorld(t, Level, func(w *world) {
		w.transport.writes()
		release := w.transport.hold("pod")
		edit(w, newPod(newVM()), func(pod *corev1.Pod) { pod.Spec.NodeName, pod.Status.Conditions = "node-a", nil })
		freeVM(w)
		release()
		w.idle()
		pod, found := get(w, newPod(newVM()))
		if !found || pod.DeletionTimestamp != nil {
			t.Error("a bound pod was deleted")
		}
		sent := strings.Join(w.transport.writes(), ", ")
		if n := strings.Count(sent, "DELETE pod"); n == 0 || n > 4 {
			t.Errorf("%d attempts to delete the pod: %s; want some that fail and no hot loop", n, sent)
		}
		w.idle()
		w.wantWrites()
	}, waiting(t)...)
}

// TestLevelAfterCrash stops the controller between updating the KVVM and deleting the pod.
func TestLevelAfterCrash(t *testing.T) {
	for _, v := range []struct {
		variant Variant
		want    []string
	}{{Placement, untouched}, {Level, []string{"DELETE pod", restartWrite}}} {
		t.Run(string(v.variant), func(t *testing.T) {
			inWorld(t, v.variant, func(w *world) {
				w.transport.writes()
				w.transport.refuse("DELETE pod", 1)
				w.transport.before("DELETE pod", w.end)
				freeVM(w)
				<-w.ended
				w.wantWrites(refused...)
				w.run(v.variant)
				w.wantWrites(v.want...)
			}, waiting(t)...)
		})
	}
}

// TestLevelRestarts lets the pod deletion succeed and rejects the request for a new KVVMI. When the
// old KVVMI fails, it must be replaced under every run policy that allows the VM to run.
func TestLevelRestarts(t *testing.T) {
	for _, c := range []struct {
		policy v1alpha2.RunPolicy
		want   []string
	}{
		{v1alpha2.AlwaysOnPolicy, []string{restartWrite}},
		{v1alpha2.ManualPolicy, []string{restartWrite}},
		{v1alpha2.AlwaysOnUnlessStoppedManually, []string{restartWrite}},
	} {
		for _, how := range []string{"pod lingers", "pod gone", "stale pod cache"} {
			t.Run(fmt.Sprintf("%s/%s", c.policy, how), func(t *testing.T) {
				inWorld(t, Level, func(w *world) {
					w.transport.writes()
					w.transport.refuse(restartWrite, 1)
					release := func() {}
					if how == "stale pod cache" {
						release = w.transport.hold("pod")
					}
					freeVM(w)
					// The controller retries the deletion while its cache still has the old pod.
					want := []string{"PUT kvvm", "DELETE pod", restartWrite + " refused"}
					if got := w.transport.writes(); len(got) < 3 || !slices.Equal(got[:3], want) {
						t.Errorf("writes %q, want %q", got, want)
					}
					if how == "pod gone" {
						edit(w, newPod(newVM()), func(pod *corev1.Pod) { pod.Status.Phase = corev1.PodFailed })
						w.wantWrites("PATCH pod")
					}
					edit(w, newKVVMI(), func(i *kubevirtv1.VirtualMachineInstance) { i.Status.Phase = kubevirtv1.Failed })
					body := w.transport.body(restartWrite)
					got := slices.DeleteFunc(w.transport.writes(), func(r string) bool { return r == "DELETE pod" || r == "PUT vm/status" })
					if !slices.Equal(got, c.want) {
						t.Errorf("writes %q, want %q", got, c.want)
					}
					if diff := cmp.Diff(restartBody, body); diff != "" {
						t.Errorf("the request for a restart (-want +got):\n%s", diff)
					}
					release()
					w.idle()
					w.wantWrites()
				}, waiting(t, policy(c.policy))...)
			})
		}
	}
}

// TestLevelRestartsWithStaleKVVM hides the controller's own KVVM writes from its cache for one
// second. It must still request the restart, and must not hot-loop.
func TestLevelRestartsWithStaleKVVM(t *testing.T) {
	inWorld(t, Level, func(w *world) {
		w.transport.writes()
		release := w.transport.hold("kvvm")
		freeVM(w)
		edit(w, newKVVMI(), func(i *kubevirtv1.VirtualMachineInstance) { i.Status.Phase = kubevirtv1.Failed })
		w.idle()
		body, sent := w.transport.body(restartWrite), w.transport.writes()
		if body != restartBody {
			t.Errorf("the request for a restart is %q, want %q", body, restartBody)
		}
		if len(sent) > 24 {
			t.Errorf("%d writes within a second, want no more than the back-off allows: %q", len(sent), sent)
		}
		release()
		w.idle()
		w.idle()
		w.transport.writes()
		w.idle()
		w.wantWrites()
	}, waiting(t, policy(v1alpha2.ManualPolicy))...)
}

// TestLevelChoice checks which pods variant Level replaces and which it keeps.
func TestLevelChoice(t *testing.T) {
	for _, c := range []struct {
		name string
		act  func(*world)
		want []string
	}{
		{name: "another policy", act: changeVM(func(s *v1alpha2.VirtualMachineSpec) { s.RunPolicy = v1alpha2.ManualPolicy }), want: onlyUpdated},
		{name: "more cores", act: changeVM(func(s *v1alpha2.VirtualMachineSpec) { s.CPU.Cores = 2 }), want: replaced},
		{name: "switched off", act: changeVM(func(s *v1alpha2.VirtualMachineSpec) {
			s.RunPolicy, s.NodeSelector = v1alpha2.AlwaysOffPolicy, nil
		}), want: []string{"PUT kvvm", "DELETE kvvmi"}},
		{name: "no change of the spec", act: func(w *world) {
			edit(w, newVM(), func(vm *v1alpha2.VirtualMachine) { vm.Annotations = map[string]string{"example.com/note": "seen"} })
		}},
		{name: "the pod of another instance", act: func(w *world) {
			edit(w, newPod(newVM()), func(pod *corev1.Pod) { pod.OwnerReferences[0].UID = "uid-older" })
			freeVM(w)
		}, want: onlyUpdated},
		{name: "a pod that is being deleted", act: func(w *world) {
			w.remove(newPod(newVM()))
			freeVM(w)
		}, want: onlyUpdated},
		{name: "a pod that the scheduler has not tried", act: func(w *world) {
			edit(w, newKVVMI(), func(i *kubevirtv1.VirtualMachineInstance) { i.Status.Conditions = nil })
			edit(w, newPod(newVM()), func(pod *corev1.Pod) { pod.Status.Conditions = nil })
			freeVM(w)
		}, want: onlyUpdated},
		{name: "an instance that runs", act: func(w *world) {
			edit(w, newKVVMI(), func(i *kubevirtv1.VirtualMachineInstance) { i.Status.Phase = kubevirtv1.Running })
			freeVM(w)
		}, want: onlyUpdated},
		{name: "an instance that is deleted", act: func(w *world) {
			w.remove(newKVVMI())
			freeVM(w)
		}, want: onlyUpdated},
	} {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, Level, func(w *world) {
				w.transport.writes()
				c.act(w)
				w.idle()
				w.wantWrites(c.want...)
			}, waiting(t)...)
		})
	}
}

// TestLevelSeesPodsLate covers a KVVMI that reports an unschedulable pod before that pod is in the
// cache.
func TestLevelSeesPodsLate(t *testing.T) {
	objects := waiting(t)
	pod := objects[len(objects)-1]
	inWorld(t, Level, func(w *world) {
		w.transport.writes()
		freeVM(w)
		w.wantWrites(onlyUpdated...)
		w.put(pod)
		w.wantWrites(replaced...)
	}, objects[:len(objects)-1]...)
}

// TestFits checks that placement.fits ignores what KubeVirt and the API server add to a pod.
func TestFits(t *testing.T) {
	term := func(keys ...string) *corev1.Affinity {
		var all []corev1.NodeSelectorRequirement
		for _, k := range keys {
			all = append(all, corev1.NodeSelectorRequirement{Key: k, Operator: corev1.NodeSelectorOpExists})
		}
		return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: all}}}}}
	}
	vmx := map[string]string{"cpu-feature.node.kubevirt.io/vmx": "true"}
	seconds := int64(300)
	gpu := corev1.Toleration{Key: "gpu", Operator: corev1.TolerationOpExists}
	notReady := corev1.Toleration{Key: corev1.TaintNodeNotReady, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: &seconds}
	spread := corev1.TopologySpreadConstraint{MaxSkew: 1, TopologyKey: "zone"}
	for _, c := range []struct {
		name   string
		wanted placement
		asked  placement // the placement in the KVVMI's spec
		pod    corev1.PodSpec
		want   bool
	}{
		{name: "nothing", want: true},
		{name: "labels of KubeVirt", want: true, pod: corev1.PodSpec{NodeSelector: map[string]string{
			"kubevirt.io/schedulable": "true", "cpu-model.node.kubevirt.io/Haswell": "true", "kubernetes.io/arch": "amd64"}}},
		{name: "another architecture", pod: corev1.PodSpec{NodeSelector: map[string]string{"kubernetes.io/arch": "arm64"}}},
		{name: "extra label", pod: corev1.PodSpec{NodeSelector: map[string]string{"zone": "a"}}},
		{name: "label missing", wanted: placement{nodeSelector: map[string]string{"zone": "a"}}},
		{name: "label of another value", wanted: placement{nodeSelector: map[string]string{"zone": "a"}}, pod: corev1.PodSpec{NodeSelector: map[string]string{"zone": "b"}}},
		{name: "affinity", want: true, wanted: placement{affinity: term("disk")}, pod: corev1.PodSpec{Affinity: term("disk")}},
		{name: "affinity with expressions of KubeVirt", want: true, wanted: placement{affinity: term("disk")}, pod: corev1.PodSpec{Affinity: term("disk", "cpu-feature.node.kubevirt.io/vmx")}},
		{name: "affinity of KubeVirt alone", want: true, pod: corev1.PodSpec{Affinity: term("cpu-feature.node.kubevirt.io/vmx")}},
		{name: "label of KubeVirt that the instance asks for", asked: placement{nodeSelector: vmx}, pod: corev1.PodSpec{NodeSelector: vmx}},
		{name: "label of KubeVirt that is wanted", want: true, wanted: placement{nodeSelector: vmx}, asked: placement{nodeSelector: vmx}, pod: corev1.PodSpec{NodeSelector: vmx}},
		{name: "expression of KubeVirt that the instance asks for", asked: placement{affinity: term("cpu-feature.node.kubevirt.io/vmx")}, pod: corev1.PodSpec{Affinity: term("cpu-feature.node.kubevirt.io/vmx")}},
		{name: "expression of KubeVirt that is wanted", wanted: placement{affinity: term("cpu-feature.node.kubevirt.io/vmx")}, pod: corev1.PodSpec{Affinity: term("cpu-feature.node.kubevirt.io/svm")}},
		{name: "expression of KubeVirt that is wanted and there", want: true, wanted: placement{affinity: term("cpu-feature.node.kubevirt.io/vmx")}, pod: corev1.PodSpec{Affinity: term("cpu-feature.node.kubevirt.io/vmx")}},
		{name: "affinity missing", wanted: placement{affinity: term("disk")}},
		{name: "extra affinity", pod: corev1.PodSpec{Affinity: term("disk")}},
		{name: "empty affinity", want: true, wanted: placement{affinity: &corev1.Affinity{PodAffinity: &corev1.PodAffinity{}}}},
		{name: "tolerations in another order", want: true, wanted: placement{tolerations: []corev1.Toleration{gpu, notReady}}, pod: corev1.PodSpec{Tolerations: []corev1.Toleration{notReady, gpu}}},
		{name: "tolerations of every pod", want: true, pod: corev1.PodSpec{Tolerations: []corev1.Toleration{notReady}}},
		{name: "extra toleration", pod: corev1.PodSpec{Tolerations: []corev1.Toleration{gpu}}},
		{name: "toleration missing", wanted: placement{tolerations: []corev1.Toleration{gpu}}},
		{name: "spread", want: true, wanted: placement{topologySpreadConstraints: []corev1.TopologySpreadConstraint{spread}}, pod: corev1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{spread}}},
		{name: "extra spread constraint", pod: corev1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{spread}}},
		{name: "priority class by default", want: true, pod: corev1.PodSpec{PriorityClassName: "default"}},
		{name: "another priority class", wanted: placement{priorityClassName: "high"}, pod: corev1.PodSpec{PriorityClassName: "default"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			kvvmi := newKVVMI()
			kvvmi.Spec.Architecture = "amd64"
			kvvmi.Spec.NodeSelector, kvvmi.Spec.Affinity = c.asked.nodeSelector, c.asked.affinity
			if got := c.wanted.fits(&corev1.Pod{Spec: c.pod}, kvvmi); got != c.want {
				t.Errorf("fits is %v, want %v", got, c.want)
			}
		})
	}
}

// TestLevelRetries checks that a rejected deletion is retried with back-off.
func TestLevelRetries(t *testing.T) {
	inWorld(t, Level, func(w *world) {
		w.transport.writes()
		w.transport.refuse("DELETE pod", 5)
		freeVM(w)
		time.Sleep(time.Second)
		w.wantWrites("PUT kvvm", "DELETE pod refused", "DELETE pod refused", "DELETE pod refused", "DELETE pod refused", "DELETE pod refused", "DELETE pod", restartWrite)
		pod, found := get(w, newPod(newVM()))
		if !found || pod.DeletionTimestamp == nil || pod.UID != apitypes.UID("uid-pod") {
			t.Error("the pod was not deleted")
		}
	}, waiting(t)...)
}

// TestLevelWaitsForTheInstance adds cores while KubeVirt is creating the KVVMI. The change is
// deferred, unless creating the KVVMI fails.
func TestLevelWaitsForTheInstance(t *testing.T) {
	x := runningParts(t, v1alpha2.ManualPolicy)
	instanceGone(x)
	pendingRequests(kubevirtv1.StartRequest)(x)
	inWorld(t, Level, func(w *world) {
		w.transport.writes()
		changeVM(func(s *v1alpha2.VirtualMachineSpec) { s.CPU.Cores = 2 })(w)
		w.wantWrites()
		edit(w, x.kvvm, func(k *kubevirtv1.VirtualMachine) {
			k.Status.Conditions = []kubevirtv1.VirtualMachineCondition{{Type: kubevirtv1.VirtualMachineFailure, Status: corev1.ConditionTrue, Reason: "FailedCreate"}}
		})
		time.Sleep(dependencyRetry)
		w.wantWrites(onlyUpdated...)
	}, x.objects()...)
}

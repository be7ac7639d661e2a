package machine

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// placement holds all the fields that determine which nodes a pod may run on.
type placement struct {
	nodeSelector              map[string]string
	affinity                  *corev1.Affinity
	tolerations               []corev1.Toleration
	topologySpreadConstraints []corev1.TopologySpreadConstraint
	priorityClassName         string
}

// wantedPlacement merges the placement rules of a VM and its class. If both select the same label,
// the VM's value wins.
func wantedPlacement(vm *v1alpha2.VirtualMachineSpec, class *v1alpha2.VirtualMachineClassSpec) placement {
	p := placement{
		affinity:                  wantedAffinity(vm.Affinity, class.NodeSelector.MatchExpressions),
		tolerations:               slices.Concat(vm.Tolerations, class.Tolerations),
		topologySpreadConstraints: vm.TopologySpreadConstraints,
		priorityClassName:         vm.PriorityClassName,
	}
	if len(vm.NodeSelector)+len(class.NodeSelector.MatchLabels) > 0 {
		p.nodeSelector = map[string]string{}
		maps.Copy(p.nodeSelector, class.NodeSelector.MatchLabels)
		maps.Copy(p.nodeSelector, vm.NodeSelector)
	}
	return p
}

// wantedAffinity converts the VM's affinity and adds the class's expressions to each required node
// selector term.
func wantedAffinity(vm *v1alpha2.VMAffinity, class []corev1.NodeSelectorRequirement) *corev1.Affinity {
	if vm == nil && len(class) == 0 {
		return nil
	}
	a := &corev1.Affinity{}
	if vm != nil {
		a.NodeAffinity = vm.NodeAffinity.DeepCopy()
		if near := vm.VirtualMachineAndPodAffinity.DeepCopy(); near != nil {
			a.PodAffinity = &corev1.PodAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution:  near.Required,
				PreferredDuringSchedulingIgnoredDuringExecution: weighted(near.Preferred),
			}
		}
		if apart := vm.VirtualMachineAndPodAntiAffinity.DeepCopy(); apart != nil {
			a.PodAntiAffinity = &corev1.PodAntiAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution:  apart.Required,
				PreferredDuringSchedulingIgnoredDuringExecution: weighted(apart.Preferred),
			}
		}
	}
	if len(class) == 0 {
		return a
	}
	if a.NodeAffinity == nil {
		a.NodeAffinity = &corev1.NodeAffinity{}
	}
	required := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil || len(required.NodeSelectorTerms) == 0 {
		required = &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{}}}
	}
	for i := range required.NodeSelectorTerms {
		term := &required.NodeSelectorTerms[i]
		term.MatchExpressions = append(term.MatchExpressions, class...)
	}
	a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution = required
	return a
}

func weighted(terms []v1alpha2.WeightedVirtualMachineAndPodTerm) []corev1.WeightedPodAffinityTerm {
	var all []corev1.WeightedPodAffinityTerm
	for _, t := range terms {
		all = append(all, corev1.WeightedPodAffinityTerm{Weight: t.Weight, PodAffinityTerm: t.Term})
	}
	return all
}

// fits reports whether a pod has this placement. It ignores what KubeVirt and the API server add to
// every launcher pod: KubeVirt's labels in the node selector and required node affinity,
// tolerations for node failures, and the default priority class. Rules in the KVVMI's own spec do
// not count as added.
func (p placement) fits(pod *corev1.Pod, kvvmi *kubevirtv1.VirtualMachineInstance) bool {
	spec := &pod.Spec
	asked := append(expressions(p.affinity), expressions(kvvmi.Spec.Affinity)...)
	return sameSelector(p.nodeSelector, spec.NodeSelector, kvvmi) &&
		equality.Semantic.DeepEqual(askedAffinity(p.affinity, asked), askedAffinity(spec.Affinity, asked)) &&
		sameTolerations(p.tolerations, spec.Tolerations) &&
		equality.Semantic.DeepEqual(p.topologySpreadConstraints, spec.TopologySpreadConstraints) &&
		(p.priorityClassName == "" || p.priorityClassName == spec.PriorityClassName)
}

// kubeVirtLabel reports whether key is a node label that KubeVirt sets, such as
// kubevirt.io/schedulable or cpu-model.node.kubevirt.io/Haswell (kubevirt.md#launcher-pods).
func kubeVirtLabel(key string) bool {
	domain, _, ok := strings.Cut(key, "/")
	return ok && (domain == "kubevirt.io" || strings.HasSuffix(domain, ".kubevirt.io"))
}

// sameSelector compares node selectors. Every wanted label must be present, and any other label
// must be one that KubeVirt added: one of its own, or the KVVMI's architecture.
func sameSelector(wanted, got map[string]string, kvvmi *kubevirtv1.VirtualMachineInstance) bool {
	for key, value := range wanted {
		if have, ok := got[key]; !ok || have != value {
			return false
		}
	}
	for key, value := range got {
		_, isWanted := wanted[key]
		_, isAsked := kvvmi.Spec.NodeSelector[key]
		added := kubeVirtLabel(key) || key == corev1.LabelArchStable && value == kvvmi.Spec.Architecture
		if !isWanted && (isAsked || !added) {
			return false
		}
	}
	return true
}

// expressions returns all match expressions of the required node affinity.
func expressions(a *corev1.Affinity) []corev1.NodeSelectorRequirement {
	if a == nil || a.NodeAffinity == nil || a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return nil
	}
	var all []corev1.NodeSelectorRequirement
	for _, t := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		all = append(all, t.MatchExpressions...)
	}
	return all
}

// askedAffinity returns a copy of a without the expressions that KubeVirt adds to the required node
// affinity, and without the fields that are then empty.
func askedAffinity(a *corev1.Affinity, asked []corev1.NodeSelectorRequirement) *corev1.Affinity {
	a = a.DeepCopy()
	if a == nil {
		return nil
	}
	if n := a.NodeAffinity; n != nil {
		n.RequiredDuringSchedulingIgnoredDuringExecution = askedTerms(n.RequiredDuringSchedulingIgnoredDuringExecution, asked)
		if equality.Semantic.DeepEqual(*n, corev1.NodeAffinity{}) {
			a.NodeAffinity = nil
		}
	}
	if equality.Semantic.DeepEqual(a.PodAffinity, &corev1.PodAffinity{}) {
		a.PodAffinity = nil
	}
	if equality.Semantic.DeepEqual(a.PodAntiAffinity, &corev1.PodAntiAffinity{}) {
		a.PodAntiAffinity = nil
	}
	if *a == (corev1.Affinity{}) {
		return nil
	}
	return a
}

func askedTerms(s *corev1.NodeSelector, asked []corev1.NodeSelectorRequirement) *corev1.NodeSelector {
	if s == nil {
		return nil
	}
	for i := range s.NodeSelectorTerms {
		term := &s.NodeSelectorTerms[i]
		term.MatchExpressions = slices.DeleteFunc(term.MatchExpressions, func(e corev1.NodeSelectorRequirement) bool {
			return kubeVirtLabel(e.Key) && !slices.ContainsFunc(asked, func(o corev1.NodeSelectorRequirement) bool {
				return equality.Semantic.DeepEqual(e, o)
			})
		})
	}
	s.NodeSelectorTerms = slices.DeleteFunc(s.NodeSelectorTerms, func(t corev1.NodeSelectorTerm) bool {
		return len(t.MatchExpressions)+len(t.MatchFields) == 0
	})
	if len(s.NodeSelectorTerms) == 0 {
		return nil
	}
	return s
}

// addedTolerations are the taint keys for which any pod may get a toleration automatically.
var addedTolerations = []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable, corev1.TaintNodeMemoryPressure}

// sameTolerations compares tolerations, ignoring their order and any automatically added ones.
func sameTolerations(wanted, got []corev1.Toleration) bool {
	for _, t := range wanted {
		if !hasToleration(got, t) {
			return false
		}
	}
	for _, t := range got {
		if !hasToleration(wanted, t) && !slices.Contains(addedTolerations, t.Key) {
			return false
		}
	}
	return true
}

func hasToleration(list []corev1.Toleration, t corev1.Toleration) bool {
	return slices.ContainsFunc(list, func(o corev1.Toleration) bool { return equality.Semantic.DeepEqual(o, t) })
}

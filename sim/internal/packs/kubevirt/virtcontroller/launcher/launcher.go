// Package launcher renders the pods that VMs run in from a VMI's current spec (kubevirt.md#launcher-pods). Both the VMI
// controller and the migration controller create such pods.
//
// It depends on packages fakekit and facts.
package launcher

import (
	"cmp"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// DefaultImage is the default image of launcher pods.
const DefaultImage = "virt-launcher"

// graceMargin is how many seconds a launcher pod gets in addition to its guest's grace period.
const graceMargin = 30

// copiedFields are the fields of a VMI's spec that the pod's spec has too.
var copiedFields = []string{
	"affinity", "dnsConfig", "dnsPolicy", "priorityClassName", "schedulerName", "subdomain", "tolerations", "topologySpreadConstraints",
}

// A Template is a launcher pod that has not been created yet. Callers may modify its maps.
type Template struct {
	Labels, Annotations, Spec map[string]any
	vmi                       *facts.VMI
}

// Render returns the launcher pod for a VMI. container and image are the name and image of the
// container that runs the VM; an empty image means DefaultImage.
func Render(vmi *facts.VMI, container, image string) *Template {
	t := &Template{vmi: vmi, Labels: map[string]any{}, Annotations: map[string]any{}}
	t.addAnnotations(container)
	t.addLabels()
	t.addNetworks()
	t.Spec = map[string]any{
		"restartPolicy":                 "Never",
		"hostname":                      hostname(vmi),
		"enableServiceLinks":            false,
		"terminationGracePeriodSeconds": vmi.GracePeriod() + graceMargin,
		"nodeSelector":                  NodeSelector(vmi),
		"readinessGates":                []any{map[string]any{"conditionType": facts.GateUnpaused}},
		"containers":                    []any{compute(vmi, container, cmp.Or(image, DefaultImage))},
	}
	for _, field := range copiedFields {
		if value := fakekit.Field(vmi.Content(), "spec", field); value != nil {
			t.Spec[field] = value
		}
	}
	fakekit.SetList(t.Spec, claims(vmi), "volumes")
	return t
}

// claims returns the pod's volumes. The scheduler and the kubelet need only those that have a claim.
func claims(vmi *facts.VMI) (volumes []any) {
	for _, v := range vmi.LauncherVolumes() {
		volumes = append(volumes, map[string]any{"name": v.Name, "persistentVolumeClaim": map[string]any{"claimName": v.Claim, "readOnly": v.IsReadOnly}})
	}
	return volumes
}

// Prefix returns the name prefix of a VMI's launcher pods.
func Prefix(vmi *facts.VMI) string { return "virt-launcher-" + vmi.Ref.Name + "-" }

// Create returns the write that creates the pod.
func (t *Template) Create(s *fakekit.Fake) fakekit.Write {
	prefix := Prefix(t.vmi)
	return s.Create(engine.Ref{Kind: fakekit.KindPod, Namespace: t.vmi.Ref.Namespace, Name: prefix}, map[string]any{
		"apiVersion": "v1", "kind": fakekit.KindPod,
		"metadata": map[string]any{
			"generateName":    prefix,
			"namespace":       t.vmi.Ref.Namespace,
			"labels":          t.Labels,
			"annotations":     t.Annotations,
			"ownerReferences": []any{fakekit.ControllerRef("kubevirt.io/v1", &t.vmi.Meta)},
		},
		"spec": t.Spec,
	})
}

// Avoid adds an anti-affinity that keeps the pod off every host that runs a pod of the same VMI, as
// a migration target requires.
func (t *Template) Avoid() {
	affinity := map[string]any{}
	maps.Copy(affinity, fakekit.Map(t.Spec, "affinity"))
	anti := map[string]any{}
	maps.Copy(anti, fakekit.Map(affinity, "podAntiAffinity"))
	const required = "requiredDuringSchedulingIgnoredDuringExecution"
	terms := []any{}
	for _, term := range fakekit.Items(anti, required) {
		terms = append(terms, term)
	}
	anti[required] = append(terms, map[string]any{
		"labelSelector": map[string]any{"matchLabels": map[string]any{facts.LabelCreatedBy: t.vmi.UID}},
		"topologyKey":   facts.LabelHostname,
	})
	affinity["podAntiAffinity"] = anti
	t.Spec["affinity"] = affinity
}

// NodeSelector returns the launcher pod's node selector: the VMI's own, the CPU selectors, and the
// label of nodes that can run VMs (kubevirt.md#launcher-pods).
func NodeSelector(vmi *facts.VMI) map[string]any {
	selector := map[string]any{}
	maps.Copy(selector, fakekit.Map(vmi.Content(), "spec", "nodeSelector"))
	selector[facts.LabelSchedulable] = "true"
	cpu := fakekit.Map(vmi.Content(), "spec", "domain", "cpu")
	if model := fakekit.String(cpu, "model"); model != "" && !strings.HasPrefix(model, "host-") {
		selector[facts.LabelCPUModelPrefix+model] = "true"
	}
	for _, f := range fakekit.Items(cpu, "features") {
		if policy := fakekit.String(f, "policy"); policy == "" || policy == "require" {
			selector[facts.LabelCPUFeaturePrefix+fakekit.String(f, "name")] = "true"
		}
	}
	return selector
}

// compute returns the container that runs the VM. Its requests are the VMI's, which default to 100
// millicores per virtual CPU and the guest's memory, plus the launcher's own memory overhead.
func compute(vmi *facts.VMI, name, image string) map[string]any {
	domain := fakekit.Map(vmi.Content(), "spec", "domain")
	requests := map[string]any{"cpu": CPURequest(domain)}
	if memory := fakekit.String(domain, "memory", "guest"); memory != "" {
		requests["memory"] = memory
	}
	maps.Copy(requests, fakekit.Map(domain, "resources", "requests"))
	if memory, err := resource.ParseQuantity(fakekit.String(requests, "memory")); err == nil {
		memory.Add(overhead(domain, memory))
		requests["memory"] = memory.String()
	}
	return map[string]any{"name": name, "image": image, "resources": map[string]any{"requests": requests}}
}

// overhead returns the memory that a launcher needs in addition to its guest's
// (kubevirt.md#launcher-pods).
func overhead(domain map[string]any, guest resource.Quantity) resource.Quantity {
	const fixed, perCPU, pageTable = 280 << 20, 8 << 20, 512
	return *resource.NewQuantity(fixed+VCPUs(domain)*perCPU+guest.Value()/pageTable, resource.BinarySI)
}

// AllocationRatio is the default number of virtual CPUs per physical CPU.
const AllocationRatio = 10

// CPURequest returns a domain's default request for physical CPUs.
func CPURequest(domain map[string]any) string {
	return resource.NewMilliQuantity(VCPUs(domain)*1000/AllocationRatio, resource.DecimalSI).String()
}

// VCPUs returns the number of virtual CPUs in a domain.
func VCPUs(domain map[string]any) int64 {
	cpus := int64(1)
	for _, part := range []string{"cores", "sockets", "threads"} {
		if n, ok := fakekit.Int(domain, "cpu", part); ok && n > 0 {
			cpus *= n
		}
	}
	return cpus
}

package machine

import (
	"errors"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/launcher"
)

// VMI conditions that CPU and memory hotplug depend on.
const (
	conditionVCPUChange   = "HotVCPUChange"
	conditionMemoryChange = "HotMemoryChange"
)

var (
	errCPUBusy         = errors.New("another CPU hotplug is in progress")
	errCPUMigrating    = errors.New("CPU hotplug is not allowed while VMI is migrating")
	errMemoryBusy      = errors.New("another memory hotplug is in progress")
	errMemoryMigrating = errors.New("memory hotplug is not allowed while VMI is migrating")
)

// migratable reports whether the VMI can be live-migrated, which hotplug requires. It is false
// until virt-handler has set the condition.
func (p *reconciliation) migratable() bool {
	return p.vmi.Has("LiveMigratable", "True") || p.vmi.Has("StorageLiveMigratable", "True")
}

// updateCPU hot-plugs additional sockets, up to maxSockets (kubevirt.md#live-updates). Any other
// socket change requires a restart.
func (p *reconciliation) updateCPU() ([]fakekit.Write, error) {
	template, own := fakekit.Map(p.content, "spec", "template", "spec", "domain"), fakekit.Map(p.vmi.Content(), "spec", "domain")
	want, _ := fakekit.Int(template, "cpu", "sockets")
	have, _ := fakekit.Int(own, "cpu", "sockets")
	limit, _ := fakekit.Int(own, "cpu", "maxSockets")
	switch {
	case fakekit.Map(template, "cpu") == nil || fakekit.Map(own, "cpu") == nil || want == have:
		return nil, nil
	case p.vmi.Has(conditionVCPUChange, "True"):
		return nil, errCPUBusy
	case !p.migratable():
		p.requireRestart("cpu updated in template spec. CPU-hotplug is only available for migratable VMs")
	case p.vmi.Migrating():
		return nil, errCPUMigrating
	case want > limit:
		p.requireRestart("CPU sockets updated in template spec to a value higher than what's available")
	case want < have:
		p.requireRestart("Reduction of CPU socket count requires a restart")
	default:
		ops := fakekit.Replace("/spec/domain/cpu/sockets", fakekit.Field(own, "cpu", "sockets"), want)
		more := launcher.VCPUs(template) - launcher.VCPUs(own)
		delta := resource.NewMilliQuantity(more*1000/launcher.AllocationRatio, resource.DecimalSI)
		for _, part := range []string{"requests", "limits"} {
			if fakekit.String(template, "resources", part, "cpu") != "" {
				ops = append(ops, addTo(own, part, "cpu", *delta)...)
			}
		}
		return []fakekit.Write{p.PatchJSON(p.vmi.Ref, ops, "")}, nil
	}
	return nil, nil
}

// addTo returns the patch that adds delta to a domain's request or limit for a resource.
func addTo(domain map[string]any, part, name string, delta resource.Quantity) []fakekit.Op {
	was := fakekit.Field(domain, "resources", part, name)
	sum := quantity(was)
	sum.Add(delta)
	return fakekit.Replace("/spec/domain/resources/"+part+"/"+name, was, sum.String())
}

// quantity parses a resource quantity. A missing or invalid value is zero.
func quantity(value any) resource.Quantity {
	text, _ := value.(string)
	q, err := resource.ParseQuantity(text)
	if err != nil {
		return resource.Quantity{}
	}
	return q
}

// updateMemory hot-plugs memory, between the amount at boot and maxGuest
// (kubevirt.md#live-updates).
func (p *reconciliation) updateMemory() ([]fakekit.Write, error) {
	template, own := fakekit.Map(p.content, "spec", "template", "spec", "domain"), p.vmi.Content()
	for _, value := range []any{fakekit.Field(template, "memory", "guest"),
		fakekit.Field(own, "spec", "domain", "memory", "guest"), fakekit.Field(own, "status", "memory", "guestCurrent")} {
		if value == nil {
			return nil, nil
		}
	}
	want, have := quantity(fakekit.Field(template, "memory", "guest")), quantity(fakekit.Field(own, "spec", "domain", "memory", "guest"))
	switch {
	case p.vmi.Has(conditionMemoryChange, "False"):
		p.requireRestart("memory updated in template spec. Memory-hotplug failed and is not available for this VM configuration")
	case want.Equal(have):
	case !p.migratable():
		p.requireRestart("memory updated in template spec. Memory-hotplug is only available for migratable VMs")
	case fakekit.Field(own, "spec", "domain", "memory", "maxGuest") == nil:
		p.requireRestart("memory updated in template spec. Memory-hotplug is not available for this VM configuration")
	case p.vmi.Has(conditionMemoryChange, "True"):
		return nil, errMemoryBusy
	case p.vmi.Migrating():
		return nil, errMemoryMigrating
	case less(want, fakekit.Field(own, "status", "memory", "guestAtBoot")):
		p.requireRestart("memory updated in template spec to a value lower than what the VM started with")
	case more(want, fakekit.Field(own, "spec", "domain", "memory", "maxGuest")):
		p.requireRestart("memory updated in template spec to a value higher than what's available")
	default:
		return []fakekit.Write{p.PatchJSON(p.vmi.Ref, p.plugMemory(want), "")}, nil
	}
	return nil, nil
}

func less(q resource.Quantity, than any) bool {
	other := quantity(than)
	return than != nil && q.Cmp(other) < 0
}

func more(q resource.Quantity, than any) bool {
	other := quantity(than)
	return than != nil && q.Cmp(other) > 0
}

// plugMemory returns the patch that raises the guest's memory, and the memory request for the
// target pod of a later migration. The request is never less than the guest's memory.
func (p *reconciliation) plugMemory(want resource.Quantity) []fakekit.Op {
	own := fakekit.Map(p.vmi.Content(), "spec", "domain")
	current := quantity(fakekit.Field(p.vmi.Content(), "status", "memory", "guestCurrent"))
	delta := want.DeepCopy()
	delta.Sub(current)
	was := fakekit.Field(own, "resources", "requests", "memory")
	request := quantity(was)
	request.Add(delta)
	if request.Cmp(want) < 0 {
		request = want
	}
	ops := fakekit.Replace("/spec/domain/memory/guest", fakekit.Field(own, "memory", "guest"), want.String())
	if was != nil {
		ops = append(ops, fakekit.Replace("/spec/domain/resources/requests/memory", was, request.String())...)
	}
	if fakekit.String(own, "resources", "limits", "memory") != "" {
		ops = append(ops, addTo(own, "limits", "memory", delta)...)
	}
	return ops
}

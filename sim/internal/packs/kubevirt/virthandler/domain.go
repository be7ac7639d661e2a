package virthandler

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// watchdog is how long a virt-launcher may be unresponsive before its VMI fails.
const watchdog = 30 * time.Second

// A domain tracks one VM on its node while it starts or stops.
type domain struct {
	uid      string // UID of the VMI
	running  bool
	stopping bool
	// hadVolumes is set once the VMI has had a hot-plugged volume, because the removal of the last one can make it migratable.
	hadVolumes bool
	timer
}

// A timer is a pending delay that simulates work on a libvirt domain or its migration.
type timer struct {
	cancel func() // nil if no delay is pending
}

func (t *timer) stop() {
	if t.cancel != nil {
		t.cancel()
		t.cancel = nil
	}
}

// wait calls the function "over" after delay, and then enqueues the VMI.
func (v *Handler) wait(vmi *facts.VMI, t *timer, detail string, delay time.Duration, over func()) {
	t.cancel = v.Timer(vmi.Ref, detail, delay, func() {
		t.cancel = nil
		over()
		v.queue.Add(vmi.Key())
	})
}

// domainOf returns the domain of a VMI. It discards the domain of an earlier VMI with the same
// name.
func (v *Handler) domainOf(vmi *facts.VMI) *domain {
	d := v.domains[vmi.Key()]
	if d != nil && d.uid == vmi.UID {
		return d
	}
	if d != nil {
		d.stop()
	}
	d = &domain{uid: vmi.UID, running: vmi.Phase == facts.PhaseRunning}
	v.domains[vmi.Key()] = d
	return d
}

// start takes over a VMI from virt-controller. The hand-off consists only of the node label and the
// phase Scheduled (kubevirt.md#phases-of-a-vmi).
func (v *Handler) start(vmi *facts.VMI) fakekit.Plan {
	d := v.domainOf(vmi)
	switch {
	case vmi.NodeName == "" || vmi.Label(facts.LabelNodeName) != vmi.NodeName:
	case d.running:
		return fakekit.Plan{Writes: []fakekit.Write{v.write(vmi, func(content map[string]any) {
			v.becomeRunning(content)
			v.syncMigratable(content, vmi)
		})}}
	case d.cancel != nil:
	case !allVolumes(vmi, isAccessible): // the guest may boot from a hot-plugged volume
	default:
		v.define(vmi, d)
	}
	return fakekit.Plan{}
}

// define starts the domain in its launcher. It waits for an unresponsive launcher until the
// watchdog expires.
func (v *Handler) define(vmi *facts.VMI, d *domain) {
	launcher := ""
	if v.o.Launchers != nil {
		launcher = v.o.Launchers.Find(vmi.UID, vmi.NodeName)
	}
	if v.o.Launchers != nil && launcher == "" {
		v.wait(vmi, &d.timer, "launcher unresponsive for "+watchdog.String(), watchdog, func() {
			if v.o.Launchers.Find(vmi.UID, vmi.NodeName) == "" {
				v.finalPhases[vmi.Key()] = facts.PhaseFailed
			}
		})
		return
	}
	v.wait(vmi, &d.timer, "domain started", v.o.Start, func() {
		d.running = true
		if launcher != "" {
			v.o.Launchers.Started(launcher)
		}
	})
}

func (v *Handler) becomeRunning(content map[string]any) {
	now := v.Gate.Wall()
	facts.EnterPhase(content, facts.PhaseRunning, now)
	reportSELinuxContext(content)
	reportInterfaces(content)
	fakekit.SetCondition(content, now, conditionMigratable, "True", "", "")
	fakekit.SetCondition(content, now, "StorageLiveMigratable", "True", "", "")
}

// reportSELinuxContext says that the node has no SELinux. Until then, virt-controller creates neither the target pod of a
// migration nor an attachment pod.
func reportSELinuxContext(vmi map[string]any) {
	if fakekit.String(vmi, "status", "selinuxContext") == "" {
		fakekit.Set(vmi, "none", "status", "selinuxContext")
	}
}

// guestActs reports whether the guest shuts down or crashes by itself, which it can do only once it
// is running.
func guestActs(vmi *facts.VMI) bool {
	action := vmi.Annotation(facts.AnnotationGuest)
	return vmi.Phase == facts.PhaseRunning && (action == facts.GuestShutdown || action == facts.GuestCrash)
}

// end stops the domain. That is immediate if the guest stops by itself; on deletion it takes until
// the guest has shut down. A guest that exceeds its grace period is destroyed.
func (v *Handler) end(vmi *facts.VMI) {
	d := v.domainOf(vmi)
	if d.stopping || !(d.running || vmi.Phase == facts.PhaseScheduled) {
		return
	}
	d.stop()
	d.stopping = true
	if guestActs(vmi) {
		v.exit(vmi, vmi.Annotation(facts.AnnotationGuest) == facts.GuestShutdown)
		v.queue.Add(vmi.Key())
		return
	}
	grace := time.Duration(vmi.GracePeriod()) * time.Second
	clean := v.o.Shutdown <= grace
	v.wait(vmi, &d.timer, "guest stopped", min(v.o.Shutdown, grace), func() { v.exit(vmi, clean) })
}

// exit ends a domain and its launcher.
func (v *Handler) exit(vmi *facts.VMI, clean bool) {
	v.ended(vmi, clean)
	if v.o.Launchers == nil {
		return
	}
	if launcher := v.o.Launchers.Find(vmi.UID, vmi.NodeName); launcher != "" {
		v.o.Launchers.Exit(launcher, clean)
	}
}

// ended records the final phase of a VMI whose domain is gone. The phase is Failed if the domain
// never ran or did not shut down cleanly.
func (v *Handler) ended(vmi *facts.VMI, clean bool) {
	if v.finalPhases[vmi.Key()] != "" {
		return
	}
	v.finalPhases[vmi.Key()] = facts.PhaseFailed
	if clean && vmi.Phase == facts.PhaseRunning {
		v.finalPhases[vmi.Key()] = facts.PhaseSucceeded
	}
}

// domainLost writes the final phase of a VMI whose domain is gone, and fails any migration in
// progress.
func (v *Handler) domainLost(vmi *facts.VMI, phase string) fakekit.Plan {
	return fakekit.Plan{Writes: []fakekit.Write{v.write(vmi, func(content map[string]any) {
		facts.EnterPhase(content, phase, v.Gate.Wall())
		if s := vmi.State; s != nil && !s.Completed {
			fakekit.Set(content, true, "status", "migrationState", "failed")
			fakekit.Set(content, true, "status", "migrationState", "completed")
			fakekit.Set(content, v.now(), "status", "migrationState", "endTimestamp")
			fakekit.Set(content, "the source domain was lost", "status", "migrationState", "failureReason")
		}
	})}}
}

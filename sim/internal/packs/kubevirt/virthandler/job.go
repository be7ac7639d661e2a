package virthandler

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// completionPerGB is how long a migration may take per 10⁹ bytes of memory. monitorTick is how
// often the source checks that limit (kubevirt.md#migration-timeouts).
const (
	completionPerGB = 150 * time.Second
	monitorTick     = 400 * time.Millisecond
)

// A job tracks one migration of a domain on both nodes.
type job struct {
	uid    string // UID of the migration
	target string // name of the target pod
	// prepared is set when the target can receive, started when the source is sending, and moved
	// when the domain runs on the target. failure is the reason if the migration failed.
	prepared, started, moved bool
	failure                  string
	timer
}

// fail marks a migration as failed, unless the domain already runs on the target.
func (j *job) fail(reason string) {
	if j.moved || j.failure != "" {
		return
	}
	j.stop()
	j.failure = reason
}

// jobOf returns the job for the VMI's current migration.
func (v *Handler) jobOf(vmi *facts.VMI) *job {
	j := v.jobs[vmi.Key()]
	if j != nil && j.uid == vmi.State.UID {
		return j
	}
	if j != nil {
		j.stop()
	}
	// The launchers keep their progress across a restart of virt-handler.
	j = &job{uid: vmi.State.UID, target: vmi.State.TargetPod, prepared: vmi.State.TargetAddress != "", moved: vmi.State.TargetReady}
	v.jobs[vmi.Key()] = j
	return j
}

// targetLost is the failure reason of a migration whose target launcher is gone.
const targetLost = "the target domain was lost"

// targetRuns reports whether the target launcher is running.
func (v *Handler) targetRuns(vmi *facts.VMI) bool {
	return v.o.Launchers == nil || v.o.Launchers.Runs(vmi.Sibling(vmi.State.TargetPod))
}

// prepare sets up the target once. It does nothing without a target launcher; virt-controller fails
// such a migration.
func (v *Handler) prepare(vmi *facts.VMI, j *job) {
	if j.cancel != nil || !v.targetRuns(vmi) {
		return
	}
	v.wait(vmi, &j.timer, "migration target prepared", v.o.Prepare, func() { j.prepared = true })
}

// transfer starts moving the domain, once. The job fails if the completion timeout expires first.
func (v *Handler) transfer(vmi *facts.VMI, j *job) {
	if j.started {
		return
	}
	j.started = true
	if v.o.Launchers != nil {
		v.o.Launchers.Started(vmi.Sibling(vmi.State.TargetPod))
	}
	limit := completionTimeout(vmi)
	if v.o.Transfer <= limit {
		v.wait(vmi, &j.timer, "domain transferred", v.o.Transfer, func() { j.moved = true })
		return
	}
	at := (limit/monitorTick + 1) * monitorTick
	v.wait(vmi, &j.timer, "migration completion timeout "+limit.String(), at, func() {
		j.fail(fmt.Sprintf("Live migration is not completed after %s and has been aborted", limit))
	})
}

// completionTimeout returns 150 s per 10⁹ bytes of guest memory, rounded up, so a 1 GiB guest
// gets 300 s.
func completionTimeout(vmi *facts.VMI) time.Duration {
	memory := fakekit.String(vmi.Content(), "spec", "domain", "memory", "guest")
	if memory == "" {
		memory = fakekit.String(vmi.Content(), "spec", "domain", "resources", "requests", "memory")
	}
	units := int64(1)
	if q, err := resource.ParseQuantity(memory); err == nil {
		units = max(units, q.ScaledValue(resource.Giga)) // rounds up
	}
	return time.Duration(units) * completionPerGB
}

package kubevirt_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

// loadClaim stores a bound claim and its volume.
func (w *world) loadClaim(name, accessMode string) {
	w.Load(fmt.Sprintf(`
apiVersion: v1
kind: PersistentVolume
metadata: {name: %[1]s}
spec: {accessModes: [%[2]s], capacity: {storage: 1Gi}, csi: {driver: disks.example, volumeHandle: %[1]s}, claimRef: {namespace: default, name: %[1]s}}
status: {phase: Bound}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: %[1]s, namespace: default}
spec: {accessModes: [%[2]s], resources: {requests: {storage: 1Gi}}, volumeName: %[1]s}
status: {phase: Bound, capacity: {storage: 1Gi}}`, name, accessMode))
}

func addVolume(name string) string {
	return fmt.Sprintf("{addVolumeOptions: {name: %[1]s, disk: {name: %[1]s, disk: {bus: scsi}}, volumeSource: {persistentVolumeClaim: {claimName: %[1]s}}}}", name)
}

func removeVolume(name string) string { return "{removeVolumeOptions: {name: " + name + "}}" }

func (w *world) requestVolumes(at time.Duration, requests ...string) {
	w.At(at, "request", func() {
		w.Patch(facts.KindVM, theVMI, fakekit.Status, "status: {volumeRequests: ["+strings.Join(requests, ", ")+"]}")
	})
}

// attachments describes the attachment pods, as in "node-a:a+b:Running". It omits the pods that have no node yet.
func (w *world) attachments() string {
	var pods []string
	for _, stored := range w.API.List(fakekit.KindPod, "default") {
		if pod := facts.ReadPod(stored); pod.Label(facts.LabelApp) == "hotplug-disk" && pod.NodeName != "" {
			claims := strings.ReplaceAll(strings.Join(fakekit.ClaimsOf(stored), "+"), "default/", "")
			pods = append(pods, fmt.Sprintf("%s:%s:%s", pod.NodeName, claims, pod.Phase))
		}
	}
	slices.Sort(pods)
	return strings.Join(pods, " ")
}

// targetAttachment returns the attachment pod that a migration has created.
func (w *world) targetAttachment() *facts.Pod {
	for _, stored := range w.API.List(fakekit.KindPod, "default") {
		if pod := facts.ReadPod(stored); pod.Label(facts.LabelApp) == "hotplug-disk" && pod.Label(facts.LabelMigrationUID) != "" {
			return pod
		}
	}
	w.T.Fatalf("want an attachment pod of the migration, found %q", w.attachments())
	return nil
}

// volumes describes the statuses of the VMI's volumes, as in "a:Ready:sda".
func (w *world) volumes() string {
	var all []string
	for _, status := range fakekit.Items(w.Object(facts.KindVMI, theVMI), "status", "volumeStatus") {
		all = append(all, strings.TrimSuffix(fmt.Sprintf("%s:%s:%s", status["name"], status["phase"], status["target"]), ":"))
	}
	return strings.Join(all, " ")
}

func (w *world) instancePhase() string {
	return fakekit.String(w.Object(facts.KindVMI, theVMI), "status", "phase")
}

func (w *world) migratable() string {
	return fakekit.String(fakekit.Condition(w.Object(facts.KindVMI, theVMI), "LiveMigratable"), "status")
}

// A volumeScenario runs a VM whose template has the hot-plugged volume "a". The claims "a" and "b" are shared.
type volumeScenario struct {
	name     string
	settings map[string]string
	do       func(w *world)
	// The test joins the observed values after each write from the time "from" on, and expects the changes in "want".
	observe []func(w *world) string
	from    time.Duration
	want    []string
	check   func(t *testing.T, w *world)
}

func (s *volumeScenario) run(t *testing.T) (w *world, seen []string) {
	w = newVMWorld(t, s.settings)
	w.loadClaim("a", "ReadWriteMany")
	w.loadClaim("b", "ReadWriteMany")
	w.create(time.Second, virtualMachine(facts.RunOnce, "")+"      volumes: [{name: a, persistentVolumeClaim: {claimName: a, hotpluggable: true}}]\n")
	if s.do != nil {
		s.do(w)
	}
	w.Engine.Advance(s.from)
	w.API.Observe(func(change) {
		var values []string
		for _, observe := range s.observe {
			values = append(values, observe(w))
		}
		seen = append(seen, strings.TrimSpace(strings.Join(values, " | ")))
	})
	w.Engine.Advance(2 * time.Minute)
	return w, slices.Compact(seen)
}

func TestHotPluggedVolumes(t *testing.T) {
	const (
		started = 19 * time.Second
		first   = 20 * time.Second
		second  = 40 * time.Second
	)
	type observers = []func(*world) string
	migrate := func(phase string, do func(w *world)) func(*world) {
		return func(w *world) {
			w.createMigration(first, "migration", nil)
			w.when(func() bool { return w.phase() == phase }, func() { w.At(w.Engine.Elapsed(), "interfere", func() { do(w) }) })
		}
	}
	exchange := func(w *world) { w.requestVolumes(first, removeVolume("a"), addVolume("b")) }
	for _, s := range []volumeScenario{{
		name:    "the guest starts after its volume is mounted",
		observe: observers{(*world).instancePhase, (*world).volumes},
		want: []string{"|", "Pending |", "Scheduling |", "Scheduled | a:Bound", "Scheduled | a:AttachedToNode", "Scheduled | a:MountedToPod",
			"Running | a:MountedToPod", "Running | a:Ready:sda"},
	}, {
		name:    "the old pod stays until the pod with a further volume runs",
		do:      func(w *world) { w.requestVolumes(first, addVolume("b")) },
		observe: observers{(*world).attachments}, from: started,
		want: []string{"node-a:a:Running", "node-a:a+b:Pending node-a:a:Running", "node-a:a+b:Running node-a:a:Running", "node-a:a+b:Running"},
		check: func(t *testing.T, w *world) {
			vm := w.Object(facts.KindVM, theVMI)
			equal(t, "volumes", "a:Ready:sda b:Ready:sdb", w.volumes())
			equal(t, "volumes of the template", 2, len(fakekit.Items(vm, "spec", "template", "spec", "volumes")))
			equal(t, "RestartRequired", "", fakekit.String(fakekit.Condition(vm, "RestartRequired"), "status"))
			w.want(t, facts.KindVM, theVMI, nil, "status", "volumeRequests")
		},
	}, {
		name:     "a removed volume is unmounted before its pod is deleted",
		settings: map[string]string{"virt-handler.latency": "1s"},
		do:       func(w *world) { w.requestVolumes(first, removeVolume("a")) },
		observe:  observers{(*world).volumes, (*world).attachments}, from: started,
		want: []string{"a:Ready:sda | node-a:a:Running", "a:UnMountedFromPod | node-a:a:Running", "a:UnMountedFromPod |", "a:Detaching |", "|"},
	}, {
		name: "v1.6.2 keeps a pod without a needed volume", do: exchange,
		observe: observers{(*world).attachments}, from: started,
		want: []string{"node-a:a:Running", "node-a:a:Running node-a:b:Pending", "node-a:a:Running node-a:b:Running", "node-a:b:Running"},
	}, {
		name: "newer versions delete a pod without a needed volume", do: exchange,
		settings: map[string]string{"kubevirt.version": "head", "scheduler.latency": "1s"},
		observe:  observers{(*world).attachments}, from: started,
		want: []string{"node-a:a:Running", "", "node-a:b:Pending", "node-a:b:Running"},
	}, {
		name: "a volume waits for its claim",
		do: func(w *world) {
			w.requestVolumes(first, addVolume("late"))
			w.At(second, "claim", func() { w.loadClaim("late", "ReadWriteMany") })
		},
		observe: observers{func(w *world) string { return strings.TrimPrefix(w.volumes(), "a:Ready:sda") }}, from: started,
		want: []string{"", "late:Pending", "late:Bound", "late:AttachedToNode", "late:MountedToPod", "late:Ready:sdb"},
	}, {
		name: "an unshared claim forbids migrations until it is removed",
		do: func(w *world) {
			w.loadClaim("local", "ReadWriteOnce")
			w.requestVolumes(first, addVolume("local"))
			w.requestVolumes(second, removeVolume("local"), removeVolume("a"))
		},
		observe: observers{(*world).migratable}, from: second - time.Second,
		want: []string{"False", "True"},
	}, {
		name: "a VMI that ends loses its attachment pod",
		do: func(w *world) {
			w.At(first, "shut down", func() { w.Patch(facts.KindVMI, theVMI, "", "metadata: {annotations: {vmreplay/guest: shutdown}}") })
		},
		observe: observers{(*world).instancePhase, (*world).attachments}, from: started,
		want: []string{"Running | node-a:a:Running", "Succeeded | node-a:a:Running", "Succeeded |"},
	}, {
		name: "a migration is Pending until the target node has the volume",
		do:   func(w *world) { w.createMigration(first, "migration", nil) },
		observe: observers{(*world).phase, func(w *world) string {
			return strings.TrimSpace(strings.TrimPrefix(w.attachments(), "node-a:a:Running"))
		}},
		from: started,
		want: []string{"|", "Pending |", "Pending | node-b:a:Pending", "Pending | node-b:a:Running", "Scheduling | node-b:a:Running",
			"Scheduled | node-b:a:Running", "PreparingTarget | node-b:a:Running", "TargetReady | node-b:a:Running",
			"Running | node-b:a:Running", "Succeeded | node-b:a:Running"},
		check: func(t *testing.T, w *world) {
			uid := w.targetAttachment().UID
			status := fakekit.Items(w.Object(facts.KindVMI, theVMI), "status", "volumeStatus")[0]
			equal(t, "attachment pods", "node-b:a:Running", w.attachments())
			equal(t, "pod of the volume", uid, fakekit.String(status, "hotplugVolume", "attachPodUID"))
			w.want(t, facts.KindVMI, theVMI, uid, "status", "migrationState", "targetAttachmentPodUID")
		},
	}, {
		name: "a migration fails with its attachment pod",
		do: migrate(facts.PhaseScheduling, func(w *world) {
			w.Patch(fakekit.KindPod, w.targetAttachment().Key(), fakekit.Status, "status: {phase: Failed}")
		}),
		observe: observers{(*world).phase}, from: started,
		want: []string{"", "Pending", "Scheduling", "Failed"},
	}, {
		name:    "no hand-over without the attachment pod",
		do:      migrate(facts.PhaseScheduled, func(w *world) { w.Delete(fakekit.KindPod, w.targetAttachment().Key()) }),
		observe: observers{(*world).phase}, from: started,
		want: []string{"", "Pending", "Scheduling", "Scheduled"},
	}} {
		t.Run(s.name, func(t *testing.T) {
			w, seen := s.run(t)
			again, _ := s.run(t)
			equal(t, "hash of the second run", w.Engine.Trace().Hash, again.Engine.Trace().Hash)
			equal(t, "changes", s.want, seen)
			if s.check != nil {
				s.check(t, w)
			}
		})
	}
}

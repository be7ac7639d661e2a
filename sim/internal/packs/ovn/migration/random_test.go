package migration

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// TestRandomLifecycles migrates a VM three times with random outcomes, pauses, latencies, OVN
// errors, controller restarts and deletions of old pods. Variant Wake must never remove options
// that a migration needs, and must leave the port correct after each migration. The other variants
// must fail, or the test would prove nothing.
func TestRandomLifecycles(t *testing.T) {
	for _, runs := range []int{25, 100} {
		t.Run(fmt.Sprint(runs, " seeds"), func(t *testing.T) {
			if !night.Enabled() && runs > 25 {
				t.Skip("nightly: more seeds")
			}
			checkLifecycles(t, runs)
		})
	}
}

func checkLifecycles(t *testing.T, runs int) {
	for _, v := range []Variant{None, Both, Wake} {
		t.Run(string(v), func(t *testing.T) {
			t.Parallel()
			failed := 0
			for seed := range uint64(runs) {
				violations := runLifecycle(t, v, seed)
				if len(violations) == 0 {
					continue
				}
				failed++
				if v == Wake {
					t.Errorf("seed %d:\n  %s", seed, strings.Join(violations, "\n  "))
				}
			}
			if v != Wake && failed < runs/4 {
				t.Errorf("only %d of %d runs went wrong", failed, runs)
			}
			t.Logf("%d of %d runs went wrong", failed, runs)
		})
	}
}

// lifecycle holds the actual state of the VM during one random run.
type lifecycle struct {
	*world
	*rand.Rand
	node string // where the VM runs
	pods []*corev1.Pod

	mu         sync.Mutex
	needed     string // the port options that an unfinished migration still needs
	violations []string
}

func runLifecycle(t *testing.T, v Variant, seed uint64) []string {
	l := &lifecycle{Rand: rand.New(rand.NewPCG(seed, 1)), node: "node-a"}
	inWorld(t, v, func(w *world) {
		l.world = w
		w.transport.delay = latencies(seed)
		w.ovn.before = l.beforeWrite
		l.start()
		for i := range 3 {
			l.migrate(i)
		}
	})
	return l.violations
}

// latencies gives each request and event a latency of up to 8 ms. The latency depends on the name
// and on how often that name has occurred, not on which goroutine calls first.
func latencies(seed uint64) func(name string) time.Duration {
	var mu sync.Mutex
	count := map[string]int{}
	return func(name string) time.Duration {
		mu.Lock()
		defer mu.Unlock()
		count[name]++
		hash := fnv.New64a()
		fmt.Fprint(hash, name, " ", count[name])
		return time.Duration(1 + rand.New(rand.NewPCG(seed, hash.Sum64())).Int64N(int64(8*time.Millisecond)))
	}
}

func (l *lifecycle) beforeWrite(op string) {
	time.Sleep(l.transport.delay("OVN " + op))
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.needed != "" && op != "set" && l.ovn.options() == l.needed {
		l.violate("%s while a migration needs %q", op, l.needed)
	}
}

func (l *lifecycle) violate(format string, args ...any) {
	l.violations = append(l.violations, fmt.Sprintf("%v: ", time.Since(l.world.start))+fmt.Sprintf(format, args...))
}

func (l *lifecycle) need(options string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.needed = options
}

func (l *lifecycle) start() {
	source := newPod(podNamed("pod-0", 1), podOf(""), podOn(l.node))
	l.pods = []*corev1.Pod{source}
	l.api.put(newVMI())
	l.api.put(source)
	l.pause()
}

// pause waits up to 40 ms and sometimes injects a fault.
func (l *lifecycle) pause() {
	time.Sleep(time.Duration(l.Int64N(int64(40 * time.Millisecond))))
	switch l.IntN(12) {
	case 0:
		l.stop()
		l.run(l.variant)
	case 1:
		l.ovn.mu.Lock()
		l.ovn.fail = fmt.Errorf("no leader")
		l.ovn.mu.Unlock()
	case 2:
		l.dropPod()
	}
}

// dropPod deletes the oldest pod that no longer runs the VM.
func (l *lifecycle) dropPod() {
	for i, pod := range l.pods {
		if pod.Spec.NodeName != l.node && pod.Status.Phase == corev1.PodSucceeded {
			l.api.remove(pod)
			l.pods = append(l.pods[:i:i], l.pods[i+1:]...)
			return
		}
	}
}

// migrate runs one migration from creation to end, writing objects in the same order as KubeVirt.
func (l *lifecycle) migrate(i int) {
	name, target := fmt.Sprintf("migration-%d", i), []string{"node-b", "node-c", "node-a"}[i]
	if target == l.node {
		target = "node-d"
	}
	id := types.UID("uid-" + name)
	named := migrationNamed(name, int64(10*i+10))
	state := stateless
	if l.IntN(8) > 0 {
		state = func(*kubevirtv1.VirtualMachineInstanceMigration) {}
	}
	enter := func(p kubevirtv1.VirtualMachineInstanceMigrationPhase) {
		l.api.put(newMigration(named, phase(p), state))
		l.pause()
	}
	enter(kubevirtv1.MigrationPhaseUnset)
	enter(kubevirtv1.MigrationPending)
	pod := newPod(podNamed(fmt.Sprintf("pod-%d", i+1), int64(10*i+11)), podOf(id))
	l.api.put(pod)
	bind := func() {
		pod = newPod(podNamed(pod.Name, int64(10*i+11)), podOf(id), podOn(target))
		l.api.put(pod)
		l.pause()
	}
	early := l.IntN(2) == 0
	if early {
		bind()
	}
	enter(kubevirtv1.MigrationScheduling)
	if !early {
		time.Sleep(time.Duration(l.Int64N(int64(time.Minute))))
		bind()
	}
	l.pods = append(l.pods, pod)
	moving := l.node + "," + target + " rarp"
	l.awaitSetUp(moving)
	if l.IntN(3) == 0 {
		l.fail(enter, pod)
	} else {
		l.succeed(enter, id, target)
	}
	l.awaitRelease()
}

// awaitSetUp checks that the port is set up within 200 ms, which allows for one OVN error. Until
// then the target pod cannot become ready and the phase cannot change.
func (l *lifecycle) awaitSetUp(options string) {
	time.Sleep(200 * time.Millisecond)
	if got := l.ovn.options(); got != options {
		l.violate("the port has %q and not %q, 200 ms after everything was known", got, options)
	}
	l.need(options)
	l.pause()
}

func (l *lifecycle) succeed(enter func(kubevirtv1.VirtualMachineInstanceMigrationPhase), id types.UID, target string) {
	source := l.node
	enter(kubevirtv1.MigrationScheduled)
	l.api.put(newVMI(vmiOn(source), stateOf(id, source, target)))
	l.pause()
	enter(kubevirtv1.MigrationRunning)
	l.node = target
	for i, pod := range l.pods {
		if pod.Spec.NodeName != target {
			l.pods[i] = newPod(podNamed(pod.Name, pod.CreationTimestamp.Unix()), podOf(types.UID(migrationUID(pod))), podOn(pod.Spec.NodeName),
				func(pod *corev1.Pod) { pod.Status.Phase = corev1.PodSucceeded })
			l.api.put(l.pods[i])
		}
	}
	l.api.put(newVMI(vmiOn(target), stateOf(id, source, target)))
	l.pause()
	l.need("")
	enter(kubevirtv1.MigrationSucceeded)
}

// fail ends the migration before it is handed to virt-handler, as every timeout does. The target
// pod is deleted immediately, later or never.
func (l *lifecycle) fail(enter func(kubevirtv1.VirtualMachineInstanceMigrationPhase), pod *corev1.Pod) {
	l.need("")
	if l.IntN(2) == 0 {
		l.api.remove(pod)
		l.pods = l.pods[:len(l.pods)-1]
	} else {
		ended := pod.DeepCopy()
		ended.Status.Phase = corev1.PodSucceeded
		l.api.put(ended)
		l.pods[len(l.pods)-1] = ended
	}
	enter(kubevirtv1.MigrationFailed)
}

// awaitRelease checks that after a migration the port is pinned to the VM's node or has no options.
func (l *lifecycle) awaitRelease() {
	time.Sleep(200 * time.Millisecond)
	if got := l.ovn.options(); got != "" && got != l.node {
		l.violate("the port has %q, 200 ms after the migration's end; the VM is on %s", got, l.node)
	}
}

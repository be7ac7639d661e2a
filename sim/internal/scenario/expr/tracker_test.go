package expr

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// linearSources are expressions for which a write must not cost more as the pods multiply.
var linearSources = []string{
	`pods().exists(p, p.status.phase == "Failed")`,
	`pods().exists(p, p.status.phase == "Running")`,
	`pods().exists(p, p.spec.nodeName == "node-1" && p.status.reason == "Evicted")`,
	`!pods().exists(p, p.metadata.labels.app == "web") || node("node-0") != null`,
	`pods().all(p, p.status.phase != "Failed")`,
	`pods().exists_one(p, p.status.phase == "Running")`,
	`pods().filter(p, p.spec.nodeName == "node-1").exists(p, p.status.phase == "Failed")`,
	`pods().map(p, p.status.phase).all(phase, phase == "Running")`,
	`pods().filter(p, p.status.phase == "Running").size() % 2 == 0`,
	`size(pods().filter(p, has(p.spec.nodeName))) < pods().size()`,
	`pods().exists(p, node(p.spec.nodeName) == null)`,
	`pods().exists(p, !nodes().exists(n, n.metadata.name == p.spec.nodeName))`,
	`pods().exists(p, pod("default/" + p.metadata.name + "0").status.phase == "Failed")`,
	`pods().exists(p, p.status.phase == "Failed") == pods().all(p, nodes().size() > 1 || p.status.phase == "Running")`,
}

// A countingWorld counts the objects that it hands out.
type countingWorld struct {
	objects
	reads int
}

func newCountingWorld() *countingWorld {
	return &countingWorld{objects: objects{"Pod": {}, "Node": {}}}
}

func (w *countingWorld) Object(kind, key string) map[string]any {
	w.reads++
	return w.objects.Object(kind, key)
}

func (w *countingWorld) Objects(kind string) []map[string]any {
	w.reads += w.Count(kind)
	return w.objects.Objects(kind)
}

func (w *countingWorld) Count(kind string) int { return len(w.objects[kind]) }

// write stores an object, or deletes it if fields is nil.
func (w *countingWorld) write(ref engine.Ref, fields m) []engine.Change {
	delete(w.objects[ref.Kind], ref.Key())
	if fields != nil {
		w.objects[ref.Kind][ref.Key()] = named(ref.Namespace, ref.Name, fields)
	}
	return []engine.Change{{Ref: ref}}
}

func podRef(n int) engine.Ref {
	return engine.Ref{Kind: "Pod", Namespace: "default", Name: fmt.Sprint("web-", n)}
}

func trackerOf(tb testing.TB, source string, w World) *ProgramTracker {
	tb.Helper()
	p, err := testEnv(tb).Compile(source)
	if err != nil {
		tb.Fatal(err)
	}
	return p.Track(w)
}

func randomWrite(random *rand.Rand, w *countingWorld) []engine.Change {
	node := fmt.Sprint("node-", random.IntN(3))
	ref, fields := podRef(random.IntN(12)), m{"spec": m{}, "status": m{}}
	if random.IntN(4) == 0 {
		ref = engine.Ref{Kind: "Node", Name: node}
	}
	if random.IntN(3) == 0 {
		return w.write(ref, nil)
	}
	if random.IntN(10) > 0 {
		fields["spec"] = m{"nodeName": node}
	}
	if random.IntN(10) > 0 {
		fields["status"] = m{"phase": []string{"Pending", "Running", "Running", "Failed"}[random.IntN(4)]}
	}
	return w.write(ref, fields)
}

func TestATrackerAgreesWithAWholeEvaluation(t *testing.T) {
	others := []string{`pods().exists(a, pods().exists(b, a != b && a.spec == b.spec))`, `pods().filter(p, has(p.spec.nodeName))[0].status.phase == "Running"`}
	for i, source := range append(others, linearSources...) {
		random, w := rand.New(rand.NewPCG(1, uint64(i))), newCountingWorld()
		for range 5 {
			randomWrite(random, w)
		}
		tracker := trackerOf(t, source, w)
		for step := range 300 {
			for range 1 + random.IntN(2) {
				tracker.Observe(randomWrite(random, w))
			}
			got, want := fmt.Sprint(tracker.Eval()), fmt.Sprint(tracker.program.Eval(w))
			if got != want {
				t.Fatalf("%s, at step %d: got %s, want %s", source, step, got, want)
			}
		}
	}
}

func TestATrackerNoticesObjectsThatGoWithoutAChange(t *testing.T) {
	w := newCountingWorld()
	w.write(podRef(0), m{})
	tracker := trackerOf(t, `pods().filter(p, true).size() == 1`, w)
	before, _ := tracker.Eval()
	w.write(podRef(0), nil)
	if after, err := tracker.Eval(); !before || after || err != nil {
		t.Errorf("want true and then false, got %v, %v and the error %v", before, after, err)
	}
}

// readsOfGrowth returns how many objects an expression reads if it is evaluated after the creation of each of some pods.
func readsOfGrowth(tb testing.TB, source string, pods int) int {
	w := newCountingWorld()
	w.write(engine.Ref{Kind: "Node", Name: "node-1"}, m{})
	tracker := trackerOf(tb, source, w)
	for n := range pods {
		tracker.Observe(w.write(podRef(n), m{"spec": m{"nodeName": "node-1"}, "status": m{"phase": "Running"}}))
		tracker.Eval()
	}
	return w.reads
}

func TestLoopsGrowLinearlyWithTheObjects(t *testing.T) {
	for _, source := range linearSources {
		if few, many := readsOfGrowth(t, source, 50), readsOfGrowth(t, source, 500); many > 12*few { // a quadratic loop would give 100
			t.Errorf("%s: ten times the pods have raised the reads from %d to %d", source, few, many)
		}
	}
}

func BenchmarkGrowth(b *testing.B) {
	for _, pods := range []int{200, 2000, 20_000} {
		b.Run(fmt.Sprint(pods), func(b *testing.B) {
			for b.Loop() {
				readsOfGrowth(b, linearSources[0], pods)
			}
		})
	}
}

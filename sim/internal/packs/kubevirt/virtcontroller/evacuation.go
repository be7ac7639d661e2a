package virtcontroller

import (
	"cmp"
	"slices"

	kubevirtv1 "kubevirt.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/virtcontroller/cache"
)

const evacuationPrefix = "kubevirt-evacuation-"

// An evacuator creates the migrations of the VMIs that an eviction has marked (kubevirt.md#evictions).
type evacuator struct {
	*cache.Cache
	queue     *fakekit.Queue       // work queue of VMI keys
	creations fakekit.Expectations // the expected migrations, by VMI key
}

func newEvacuator(c *cache.Cache) *evacuator {
	e := &evacuator{Cache: c, creations: fakekit.Expectations{}}
	e.queue = c.NewQueue(fakekit.QueueOptions{Kind: facts.KindVMI, Latency: c.Latency, Workers: migrationWorkers}, e.reconcile)
	return e
}

// enqueue queues a VMI, which may be nil, if it has to leave its node.
func (e *evacuator) enqueue(vmi *facts.VMI) {
	if mustLeave(vmi) {
		e.queue.Add(vmi.Key())
	}
}

func (e *evacuator) migrationChanged(ev fakekit.Event[facts.Migration]) {
	key := cache.InstanceKey(cmp.Or(ev.New, ev.Old))
	if ev.Old == nil && ev.New.Annotation(facts.AnnotationEvacuation) != "" {
		e.creations.CreationObserved(key)
	}
	e.enqueue(e.VMIs.Get(key))
}

// mustLeave reports whether a VMI is marked, and leaves its evacuation to KubeVirt. A VMI without a strategy of its own is
// marked only in Deckhouse's cluster, where another controller evacuates it.
func mustLeave(vmi *facts.VMI) bool {
	if vmi == nil || vmi.Final() || vmi.Deleting {
		return false
	}
	migrates := vmi.EvictionStrategy() == kubevirtv1.EvictionStrategyLiveMigrate || vmi.EvictionStrategy() == kubevirtv1.EvictionStrategyLiveMigrateIfPossible
	return migrates && vmi.NodeName != "" && vmi.EvacuatedNode() == vmi.NodeName
}

func (e *evacuator) reconcile(key string) fakekit.Plan {
	vmi := e.VMIs.Get(key)
	if !mustLeave(vmi) {
		return fakekit.Plan{}
	}
	hasMigration := slices.ContainsFunc(e.MigrationsOf(key), func(m *facts.Migration) bool { return !m.Final() })
	isBusy := hasMigration || vmi.Migrating() || e.LivePods(vmi) > 1 || !e.creations.Satisfied(key, e.Gate.Elapsed())
	if isBusy || !vmi.CanMigrate() {
		return fakekit.Plan{}
	}
	e.creations.ExpectCreations(key, 1, e.Gate.Elapsed())
	create := e.Create(engine.Ref{Kind: facts.KindMigration, Namespace: vmi.Ref.Namespace, Name: evacuationPrefix}, map[string]any{
		"apiVersion": "kubevirt.io/v1", "kind": facts.KindMigration,
		"metadata": map[string]any{
			"generateName": evacuationPrefix, "namespace": vmi.Ref.Namespace,
			"annotations": map[string]any{facts.AnnotationEvacuation: vmi.NodeName},
		},
		"spec": map[string]any{"vmiName": vmi.Ref.Name},
	})
	create.Then = func(err error) {
		if err != nil {
			e.creations.CreationObserved(key)
		}
	}
	return fakekit.Plan{Writes: []fakekit.Write{create}}
}

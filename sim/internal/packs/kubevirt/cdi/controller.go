// Package cdi fakes the Containerized Data Importer, which creates and fills the claim of each DataVolume
// (kubevirt.md#claims-and-datavolumes). An import is a timer, and has no pod.
package cdi

import (
	"time"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/volumes"
	"github.com/vmreplay/vmreplay/sim/internal/packs/kubevirt/facts"
)

const (
	processName = "cdi"
	latency     = 10 * time.Millisecond
	workers     = 3
)

// annotationImport is vmreplay's own annotation of a DataVolume. While it has the value importFails, every import fails.
const (
	annotationImport = "vmreplay/import"
	importFails      = "fail"
)

type options struct {
	ImportTime time.Duration `setting:"cdi.importTime" about:"how long it takes to fill the bound claim of a DataVolume"`
}

// Fake defines the fake CDI for use in scenarios.
var Fake = fakekit.Define(fakekit.Definition{
	Name: "cdi", Process: processName, Stage: fakekit.ControlPlane,
	Brings:   append([]string{volumes.Fake.Name}, volumes.Fake.Brings...),
	Defaults: []map[string]any{volumes.DefaultClass()},
}, options{ImportTime: 5 * time.Second}, newController)

type controller struct {
	*fakekit.Fake
	options
	dataVolumes *fakekit.View[facts.DataVolume]
	claims      *fakekit.View[claim]
	classes     *fakekit.View[storagev1.StorageClass]
	queue       *fakekit.Queue
	imports     map[string]*attempt // by the key of the DataVolume. A restart begins each import again
}

// An attempt is one import into a claim.
type attempt struct {
	claimUID  string
	cancel    func()
	isOver    bool
	hasFailed bool
}

func newController(s *fakekit.Site, o options) (_ fakekit.Process, err error) {
	c := &controller{Fake: fakekit.New(s.Host, processName), options: o, imports: map[string]*attempt{}}
	c.queue = c.NewQueue(fakekit.QueueOptions{Kind: facts.KindDataVolume, Latency: latency, Workers: workers}, c.reconcile)
	c.dataVolumes, err = fakekit.Watch(c.Fake, facts.KindDataVolume, apiserver.WatchOptions{}, facts.ReadDataVolume, c.dataVolumeChanged)
	return c, err
}

// dataVolumeChanged starts the other informers for the first DataVolume, so that runs without one are spared their steps.
func (c *controller) dataVolumeChanged(ev fakekit.Event[facts.DataVolume]) {
	if c.claims == nil {
		// Every cluster serves both kinds.
		c.claims, _ = fakekit.Watch(c.Fake, fakekit.KindClaim, apiserver.WatchOptions{}, readClaim, c.claimChanged)
		c.classes, _ = fakekit.Watch(c.Fake, fakekit.KindClass, apiserver.WatchOptions{}, apiserver.As[storagev1.StorageClass], c.classChanged)
	}
	c.queue.Add(ev.Key)
}

func (c *controller) claimChanged(ev fakekit.Event[claim]) {
	if c.dataVolumes.Get(ev.Key) != nil {
		c.queue.Add(ev.Key)
	}
}

func (c *controller) classChanged(fakekit.Event[storagev1.StorageClass]) {
	for _, dv := range c.dataVolumes.List() {
		c.queue.Add(dv.Key())
	}
}

func (c *controller) reconcile(key string) fakekit.Plan {
	dv, target := c.dataVolumes.Get(key), c.claims.Get(key)
	switch {
	case dv == nil || dv.Deleting:
		c.stopImport(key)
		return fakekit.Plan{}
	case target == nil:
		c.stopImport(key)
		return c.createClaim(dv)
	case target.Deleting:
		return fakekit.Plan{}
	case target.ownerUID != dv.UID:
		return c.adoptClaim(dv, target)
	case target.isPopulated():
		c.stopImport(key)
		return c.report(dv, target, progress{phase: facts.PhaseSucceeded, reason: "Completed"})
	case target.isBound():
		return c.runImport(dv, target)
	case c.waitsForPod(target):
		return c.report(dv, target, progress{phase: facts.PhasePendingPopulation})
	}
	return c.report(dv, target, progress{phase: facts.PhasePending})
}

// runImport fills a bound claim. A failed import stays in progress, because CDI restarts its pod for ever.
func (c *controller) runImport(dv *facts.DataVolume, target *claim) fakekit.Plan {
	mustFail := dv.Annotation(annotationImport) == importFails
	a := c.imports[dv.Key()]
	isRepaired := a != nil && a.hasFailed && !mustFail
	if a == nil || a.claimUID != target.UID || isRepaired {
		a = c.startImport(dv, target)
	}
	switch {
	case !a.isOver:
		return c.report(dv, target, progress{phase: phaseImporting, isRunning: true, reason: "Pod is running"})
	case mustFail:
		a.hasFailed = true
		return c.report(dv, target, progress{phase: phaseImporting, reason: facts.ReasonImportError, message: "the annotation " + annotationImport + " fails the import"})
	}
	done := map[string]any{"uid": target.UID, "annotations": map[string]any{annotationPodPhase: facts.PhaseSucceeded}}
	return fakekit.Plan{Writes: []fakekit.Write{c.PatchMerge(target.Ref, map[string]any{"metadata": done}, "")}}
}

func (c *controller) startImport(dv *facts.DataVolume, target *claim) *attempt {
	c.stopImport(dv.Key())
	a := &attempt{claimUID: target.UID}
	a.cancel = c.Timer(dv.Ref, "import ended", c.ImportTime, func() {
		a.isOver = true
		c.queue.Add(dv.Key())
	})
	c.imports[dv.Key()] = a
	return a
}

func (c *controller) stopImport(key string) {
	if a := c.imports[key]; a != nil {
		a.cancel()
		delete(c.imports, key)
	}
}

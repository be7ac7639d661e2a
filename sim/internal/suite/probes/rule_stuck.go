package probes

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/probes/world"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// stuckDeletionsIn applies the rule StuckDeletion at the end of a probe that has deleted all objects of the test. By then no
// object of the test is left that a finalizer could rightly wait for.
func stuckDeletionsIn(h *history) []RuleViolation {
	if h.step(wire.StepOutlast) == nil || !h.hasAnsweredEnqueue() {
		return nil
	}
	objects := h.objectsBefore(h.end())
	if waitsForAbsentComponent(h, objects) {
		return nil
	}
	// The owners of a stuck object may wait for that object, so the newest one is likeliest to be the cause.
	for _, o := range slices.Backward(objects.Where((*world.TrackedObject).IsTerminating)) {
		finalizer := finalizerOfController(o)
		if finalizer == "" {
			continue
		}
		v := explainStuck(h, objects, o, finalizer)
		if v == nil {
			return nil
		}
		v.Rule = StuckDeletion
		v.At = h.end()
		v.After = h.step(wire.StepOutlast).After
		v.Object = o.Ref
		v.Effect = describeStuck(h, o, finalizer)
		return []RuleViolation{*v}
	}
	return nil
}

func describeStuck(h *history, o *world.TrackedObject, finalizer string) string {
	return fmt.Sprintf("%s still has the finalizer %s after %v, although every key was enqueued again",
		named(o.Ref), finalizer, (h.end() - o.Deletion.At).Round(time.Second))
}

// finalizerOfController returns a finalizer that a controller has added and must remove, or "". Kubernetes removes its own,
// such as kubernetes.io/pvc-protection, whoever has added them.
func finalizerOfController(o *world.TrackedObject) string {
	for _, name := range o.Finalizers() {
		isOfKubernetes := strings.HasPrefix(name, "kubernetes.io/") || name == metav1.FinalizerOrphanDependents || name == metav1.FinalizerDeleteDependents
		if o.Adding(name).Actor == wire.ActorController && !isOfKubernetes {
			return name
		}
	}
	return ""
}

// waitsForAbsentComponent reports whether a deletion may wait for something that envtest lacks. That is so if an object
// stays for another reason than a controller's finalizer, such as a finalizer of the test or a pod that no kubelet ends.
// It is also so if a controller has created an object during the clean-up, such as a Job that never runs.
func waitsForAbsentComponent(h *history, objects *world.Inventory) bool {
	return slices.ContainsFunc(objects.All(), func(o *world.TrackedObject) bool {
		if o.IsGone() || o.Number == 0 {
			return false
		}
		if o.IsTerminating() {
			isOfTest := func(name string) bool {
				return o.Adding(name).Actor == wire.ActorTest && !strings.HasPrefix(name, "kubernetes.io/")
			}
			return finalizerOfController(o) == "" || slices.ContainsFunc(o.Finalizers(), isOfTest)
		}
		isForTerminatingOwner := slices.ContainsFunc(objects.Owners(o), func(owner *world.TrackedObject) bool {
			return owner.IsTerminating() && owner.Deletion.At < o.Creation.At
		})
		isTask := o.Kind == "Job" || o.Kind == "Pod"
		return o.IsChild() && (isForTerminatingOwner || isTask && h.hasBegun(wire.StepDelete, o.Creation.At))
	})
}

// explainStuck returns nil unless the run shows the branch that is missing. A controller that reads a stuck object and finds
// all that it needs may keep its finalizer on purpose, as for a paused object.
func explainStuck(h *history, objects *world.Inventory, o *world.TrackedObject, finalizer string) *RuleViolation {
	adding := o.Adding(finalizer)
	worker := adding.Worker
	if reads := readsOfLastReconcile(h, o); len(reads) > 0 {
		return explainMissingRead(objects, o, reads)
	}
	if worker == "" || !isReconciled(h, worker, o.Deletion.At) || isAddressed(h, o) {
		return nil
	}
	return &RuleViolation{
		Title: "the deletion of " + one(o.Kind) + " never finishes, because the controller has stopped reading it",
		Acts:  []ObservedAct{h.observeWrite("", adding, " to add the finalizer")},
		Fix:   "keep reconciling the " + o.Kind + " until its finalizer is gone, or remove the finalizer before the controller lets go of it",
		Lines: suite.LineAndCaller(adding.Stack),
	}
}

// readsOfLastReconcile returns the reads of the last reconcile of an object's own key that has begun with a read of that object.
func readsOfLastReconcile(h *history, o *world.TrackedObject) []testOperation {
	for _, get := range slices.Backward(h.queuesBetween(o.Deletion.At, h.end())) {
		if get.Op != protocol.QueueGet || get.Queue != h.keyBefore(o.Adding(finalizerOfController(o)).Worker, h.end()).queue {
			continue
		}
		reads := h.readsOf(get.Worker(), get.At, h.end())
		if len(reads) > 0 && covers(reads[0].Object, o.Ref) && !h.keyBefore(get.Worker(), h.end()).isRunning {
			return reads
		}
	}
	return nil
}

// explainMissingRead returns nil unless a reconcile gives up where it finds that another object is gone.
func explainMissingRead(objects *world.Inventory, o *world.TrackedObject, reads []testOperation) *RuleViolation {
	for _, read := range slices.Backward(reads) {
		if read.Object.Name != "" && covers(read.Object, o.Ref) { // many reconciles end with a write of the status
			continue
		}
		needed := objects.Newest(read.Object)
		if needed == nil || !needed.IsGone() || needed.Deletion.Actor == wire.ActorController {
			return nil
		}
		if lacksItsController(objects, needed.Kind) {
			return nil
		}
		return &RuleViolation{
			Title: "the deletion of " + one(o.Kind) + " never finishes once its " + needed.Kind + " is gone",
			Acts:  []ObservedAct{observeRead(read, ", finds none, and keeps the finalizer")},
			Fix:   "add a branch for " + one(needed.Kind) + " that is not found while the " + o.Kind + " is being deleted",
			Lines: suite.LineAndCaller(read.Stack),
		}
	}
	return nil
}

// lacksItsController reports whether a kind is a custom resource that no controller of the run has written. In a cluster, the
// controller of that kind may hold an object with a finalizer until its dependents are gone.
func lacksItsController(objects *world.Inventory, kind string) bool {
	return objects.IsCustom(kind) && !objects.IsWrittenByController(kind)
}

// isReconciled reports whether a queue has handed out a worker's key since some time.
func isReconciled(h *history, worker string, since time.Duration) bool {
	return h.keyBefore(worker, h.end()).lastReconcile > since
}

// isAddressed reports whether any reconcile has read or written a terminating object, or may have read it through a lister.
func isAddressed(h *history, o *world.TrackedObject) bool {
	isRequest := func(op testOperation) bool { return op.Worker != "" && !op.IsEvent() && covers(op.Object, o.Ref) }
	isDelivery := func(op testOperation) bool { return op.IsEvent() && op.Object == o.Ref }
	since := h.operationsBetween(o.Deletion.At, h.end())
	return slices.ContainsFunc(since, isRequest) || slices.ContainsFunc(since, isDelivery)
}

package machine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vmreplay/vmreplay/sim/internal/packs/deckhouse/v1alpha2"
)

// conflictRetry is the requeue delay after a write conflict (deckhouse.md#queue-and-errors).
const conflictRetry = 100 * time.Microsecond

// A namedHandler is one step of a reconcile. It may edit the status and finalizers in s.changed,
// which are written after all handlers have run.
type namedHandler struct {
	name   string
	handle func(ctx context.Context, s *state) (reconcile.Result, error)
}

type reconciler struct {
	client   client.Client
	variant  Variant
	handlers []namedHandler
	log      logr.Logger
}

func newReconciler(c client.Client, v Variant, log logr.Logger) *reconciler {
	return &reconciler{client: c, variant: v, log: log, handlers: []namedHandler{
		{"Deletion", (&deletionHandler{c}).handle}, {"Class", handleClass}, {"Pod", (&podHandler{c}).handle},
		{"SyncKvvm", (&syncKVVM{c, v, log}).handle}, {"SyncPowerState", (&powerState{c, v, log}).handle}, {"LifeCycle", handleLifeCycle},
	}}
}

// Reconcile runs the handlers in order. A failing handler does not stop the later ones. A conflict
// is not treated as an error: the VM is requeued almost immediately and reconciled with whatever
// the caches have then. Variant Level does treat it as an error and backs off, because a stale
// cache would otherwise cause thousands of writes.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	vm := &v1alpha2.VirtualMachine{}
	if err := r.client.Get(ctx, req.NamespacedName, vm); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	s := &state{reader: r.client, current: vm, changed: vm.DeepCopy()}
	var result reconcile.Result
	var failed error
	note := func(handler string, again reconcile.Result, err error) {
		switch {
		case err == nil:
		case apierrors.IsConflict(err) && !r.variant.level():
			r.log.Info("a newer object was met, trying again", "key", req.String(), "handler", handler)
			again = reconcile.Result{RequeueAfter: conflictRetry}
		default:
			failed = errors.Join(failed, fmt.Errorf("%s: %w", handler, err))
		}
		result = sooner(result, again)
	}
	for _, h := range r.handlers {
		again, err := h.handle(ctx, s)
		note(h.name, again, err)
	}
	note("status", reconcile.Result{}, r.write(ctx, s))
	if failed != nil {
		return reconcile.Result{}, failed
	}
	return result, nil
}

// sooner returns the result with the earlier requeue.
func sooner(a, b reconcile.Result) reconcile.Result {
	if a.RequeueAfter == 0 || b.RequeueAfter > 0 && b.RequeueAfter < a.RequeueAfter {
		return b
	}
	return a
}

// write writes what the handlers changed: the status, then the finalizers.
func (r *reconciler) write(ctx context.Context, s *state) error {
	finalizers := s.changed.Finalizers
	if !equality.Semantic.DeepEqual(s.current.Status, s.changed.Status) {
		if err := r.client.Status().Update(ctx, s.changed); err != nil {
			return client.IgnoreNotFound(err)
		}
	}
	if slices.Equal(s.current.Finalizers, finalizers) {
		return nil
	}
	return setFinalizers(ctx, r.client, s.current, finalizers)
}

// setFinalizers replaces an object's finalizers without a resourceVersion check. A missing object
// is not an error.
func setFinalizers(ctx context.Context, c client.Client, obj client.Object, finalizers []string) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"finalizers": finalizers}})
	if err != nil {
		return err
	}
	obj = obj.DeepCopyObject().(client.Object) // Patch decodes the response into obj
	if err := c.Patch(ctx, obj, client.RawPatch(apitypes.MergePatchType, patch)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("set the finalizers of %s %s: %w", kindOf(c, obj), client.ObjectKeyFromObject(obj), err)
	}
	return nil
}

func kindOf(c client.Client, obj client.Object) string {
	gvk, err := c.GroupVersionKindFor(obj)
	if err != nil {
		return fmt.Sprintf("%T", obj)
	}
	return gvk.Kind
}

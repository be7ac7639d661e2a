package apiserver

import (
	"context"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/admit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Delete removes an object. If the object has finalizers or is a pod with a grace period, Delete
// only sets its deletionTimestamp.
func (s *Server) Delete(ref engine.Ref, opts metav1.DeleteOptions) error {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return err
	}
	_, _, err = s.delete(res, ref, opts)
	return err
}

// delete returns the object after the deletion, or its last state if it was removed.
func (s *Server) delete(res *catalog.KindVersion, ref engine.Ref, opts metav1.DeleteOptions) (o *Object, gone bool, err error) {
	o = s.store(res).Get(ref.Key())
	if o == nil {
		return nil, false, res.NotFound(ref.Name)
	}
	if err := checkDeletePreconditions(o, opts.Preconditions); err != nil {
		return nil, false, err
	}
	if err := s.checkNamespaceDeletable(o); err != nil {
		return nil, false, err
	}
	if err := s.admission.ReviewDeletion(o, opts); err != nil {
		return nil, false, err
	}
	return s.executeDeletion(o, opts)
}

// executeDeletion deletes an object without running admission.
func (s *Server) executeDeletion(o *Object, opts metav1.DeleteOptions) (after *Object, gone bool, err error) {
	if err := params.CheckPropagation(opts); err != nil {
		return nil, false, err
	}
	if o.Resource().GroupKind == builtin.CRDKind && o.Meta()["deletionTimestamp"] == nil {
		return s.terminateCRD(o, len(opts.DryRun) > 0), false, nil
	}
	waits := propagationFinalizers(o, opts)
	if s.bare != nil {
		o, waits = s.changePropagation(o, opts, waits)
	}
	change, gone := s.planDeletion(o, opts.GracePeriodSeconds)
	if gone && len(waits) > 0 {
		gone = false
		change = &deletionMark{at: s.clock.Wall()}
	}
	if change != nil {
		change.finalizers = waits
	}
	if len(opts.DryRun) > 0 {
		if change != nil {
			o = o.Variant(o.Resource(), marked(o, *change))
		}
		return o, gone, nil
	}
	if change != nil {
		o = s.mark(o, *change)
	}
	if gone {
		o = s.remove(o)
	}
	return o, gone, nil
}

func checkDeletePreconditions(o *Object, p *metav1.Preconditions) error {
	if p == nil || p.ResourceVersion == nil && p.UID != nil && string(*p.UID) == o.UID() { // fast path: no preconditions, or only a UID that matches
		return nil
	}
	if p.UID != nil && !o.Resource().DeletesMany() && string(*p.UID) != o.UID() {
		return o.Resource().Conflict(o.Ref().Name, "Precondition failed: UID in precondition: %s, UID in object meta: %s", *p.UID, o.UID())
	}
	if v := jsonmap.Text(o.Meta(), "resourceVersion"); p.ResourceVersion != nil && !o.Resource().DeletesMany() && *p.ResourceVersion != v {
		return o.Resource().Conflict(o.Ref().Name, "Precondition failed: ResourceVersion in precondition: %s, ResourceVersion in object meta: %s", *p.ResourceVersion, v)
	}
	object := objectstore.AsObject(jsonmap.With(o.Content(), "metadata", maps.Clone(o.Meta())))
	_, _, err := rest.BeforeDelete(admit.Typer, context.Background(), object, &metav1.DeleteOptions{Preconditions: p})
	return err
}

// A deletionMark holds the metadata that a deletion sets on an object that is not removed yet.
type deletionMark struct {
	at    time.Time
	grace int64 // deletion grace period in seconds
	// finalizers are added so that the object waits for the garbage collector.
	finalizers []any
}

// planDeletion returns the deletion metadata to write, if any, and whether to remove the object. A
// graceful deletion with a grace period of 0 does both, in two writes. A repeated deletion may do
// neither.
func (s *Server) planDeletion(o *Object, asked *int64) (*deletionMark, bool) {
	held := o.HasFinalizers()
	if !o.Resource().Graceful {
		if !held {
			return nil, true
		}
		return &deletionMark{at: s.clock.Wall()}, false
	}
	if o.Meta()["deletionTimestamp"] == nil {
		grace := podGrace(o, asked)
		return &deletionMark{at: s.clock.Wall().Add(seconds(grace)), grace: grace}, grace == 0 && !held
	}
	return s.planRepeatedDeletion(o, asked, held)
}

// planRepeatedDeletion handles a pod that is already terminating. Its grace period can only be
// shortened.
func (s *Server) planRepeatedDeletion(o *Object, asked *int64, held bool) (*deletionMark, bool) {
	running, _ := jsonmap.Integer(o.Meta(), "deletionGracePeriodSeconds")
	if running == 0 {
		return nil, !held
	}
	if asked == nil {
		return nil, false
	}
	grace := atLeastOne(*asked)
	if grace >= running {
		return nil, false
	}
	now := s.clock.Wall()
	at := deletionTime(o).Add(seconds(grace - running))
	if at.Before(now) {
		// The new grace period has already elapsed. The kubelet must still finish the deletion,
		// unless the requested period was 0.
		at, grace = now, min(grace, 1)
	}
	return &deletionMark{at: at, grace: grace}, grace == 0 && !held
}

// podGrace returns a pod's grace period in seconds. It is 0 if the pod has no node or has finished.
func podGrace(o *Object, asked *int64) int64 {
	spec := jsonmap.Child(o.Content(), "spec")
	phase := jsonmap.Text(jsonmap.Child(o.Content(), "status"), "phase")
	if jsonmap.Text(spec, "nodeName") == "" || phase == "Succeeded" || phase == "Failed" {
		return 0
	}
	if asked != nil {
		return atLeastOne(*asked)
	}
	grace, _ := jsonmap.Integer(spec, "terminationGracePeriodSeconds") // always set by defaulting
	return atLeastOne(grace)
}

// atLeastOne replaces a negative grace period with 1, as kube-apiserver does.
func atLeastOne(grace int64) int64 {
	if grace < 0 {
		return 1
	}
	return grace
}

func seconds(n int64) time.Duration { return time.Duration(n) * time.Second }

func deletionTime(o *Object) time.Time {
	// An invalid timestamp is treated as one in the past.
	t, _ := time.Parse(time.RFC3339, jsonmap.Text(o.Meta(), "deletionTimestamp"))
	return t
}

// mark writes a deletionMark. The first deletion increments the generation; a later one can only
// move the deletionTimestamp earlier.
func (s *Server) mark(o *Object, m deletionMark) *Object {
	next := marked(o, m)
	if jsonmap.Equal(next, o.Content()) {
		return o
	}
	return s.write(o.Resource(), o, next)
}

func marked(o *Object, m deletionMark) map[string]any {
	meta := jsonmap.With(o.Meta(), "deletionGracePeriodSeconds", m.grace)
	first := meta["deletionTimestamp"] == nil
	if first || deletionTime(o).After(m.at) {
		meta["deletionTimestamp"] = timestamp(m.at)
	}
	if generation, ok := jsonmap.Integer(meta, "generation"); first && ok {
		meta["generation"] = generation + 1
	}
	if first && len(m.finalizers) > 0 {
		held, _ := meta["finalizers"].([]any)
		meta["finalizers"] = append(slices.Clip(held), m.finalizers...)
	}
	next := jsonmap.With(o.Content(), "metadata", meta)
	if !o.Resource().DeletesMany() { // a namespace has no grace period, and reports its deletion in status.phase
		delete(meta, "deletionGracePeriodSeconds")
		next["status"] = jsonmap.With(jsonmap.Child(o.Content(), "status"), "phase", "Terminating")
	}
	return next
}

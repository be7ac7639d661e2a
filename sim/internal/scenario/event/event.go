// Package event implements the user actions in a scenario's timeline. Each keyword has one file, which defines its fields,
// its decision point and its effect.
//
// The errors that actions return become step outcomes, which are hashed, so their text must not
// change.
package event

import (
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// An Action is the effect of a timeline event.
type Action interface {
	syntax.Part
	// Point returns the decision point at which the action runs. name is the name of the event.
	Point(name string) engine.Point
	Do(World) error
}

// Words is the table of event keywords. Each action registers itself here.
var Words = &syntax.Table{Family: "event", In: "timeline"}

// A World is the cluster that actions change. Its operations take effect at once, without latency.
type World interface {
	// Objects returns the current objects of a kind.
	Objects(kind string) []map[string]any
	// Apply creates or replaces an object, including its status.
	Apply(object map[string]any) error
	// Patch applies a JSON merge patch (RFC 7386) as a user.
	Patch(ref engine.Ref, subresource string, merge map[string]any) error
	Delete(ref engine.Ref, opts metav1.DeleteOptions) error
	Bind(pod engine.Ref, node string) error
	Evict(pod engine.Ref) error
	// Crash kills the process of a controller or simulated cluster component. Restart also starts
	// it again, with an empty cache.
	Crash(process string) error
	Restart(process string) error
}

// A WrongStateError means that a product refuses an action in the current state of its object. During a search, the user tries
// again, because a fault may only have delayed the right state.
type WrongStateError struct{ Err error }

func (e *WrongStateError) Error() string { return e.Err.Error() }
func (e *WrongStateError) Unwrap() error { return e.Err }

// each calls do for the named object, or for every object that matches selector. It fails if the
// selector matches nothing.
func each(w World, kind, name, selector string, do func(engine.Ref) error) error {
	if selector == "" {
		return do(engine.ParseKey(kind, name))
	}
	chosen, err := labels.Parse(selector)
	if err != nil {
		return err
	}
	found := 0
	for _, content := range w.Objects(kind) {
		o := unstructured.Unstructured{Object: content}
		if chosen.Matches(labels.Set(o.GetLabels())) {
			found++
			err = errors.Join(err, do(engine.Ref{Kind: kind, Namespace: o.GetNamespace(), Name: o.GetName()}))
		}
	}
	if found == 0 {
		return fmt.Errorf("there is no %s with the labels %s", kind, selector)
	}
	return err
}

package event

import (
	"fmt"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// FailPod makes the containers of one running pod exit with an error.
type FailPod struct{ Name, Selector string }

var _ = syntax.Add[FailPod](Words, syntax.Word{
	Name: "failPod",
	About: "Makes the containers of a running pod exit with code 1. The kubelet restarts them, or fails the pod if its restartPolicy is Never. " +
		"This needs the kubelet fake.",
	Example: `at: 10s
failPod: default/web`,
})

// A podWorld is a World in which containers can exit. The simulator's World is one.
type podWorld interface {
	World
	// FailContainers makes the containers of a pod exit with an error, and reports whether they were running.
	FailContainers(pod engine.Ref) bool
}

// Fields implements syntax.Part.
func (f *FailPod) Fields(r *syntax.Reader) syntax.Fields {
	const about = "the pod, or a selector of pods"
	return syntax.Fields{r.Key("failPod", about, &f.Name, new("Pod")).OrMapping(r.Mapping("failPod", about, syntax.Mapping{
		What: "the failure", Fields: syntax.Fields{r.Selector("selector", "the first running pod with these labels, for generated names", &f.Selector).Needed()},
	}))}
}

// Point implements Action.
func (f *FailPod) Point(string) engine.Point {
	return engine.Point{Verb: "fail", Kind: "Pod", Object: f.Name, Detail: f.Selector}
}

// Do implements Action.
func (f *FailPod) Do(world World) error {
	w, err := extended[podWorld](world)
	if err != nil {
		return err
	}
	failed := false
	err = each(w, "Pod", f.Name, f.Selector, func(pod engine.Ref) error {
		failed = failed || w.FailContainers(pod)
		return nil
	})
	if err == nil && !failed {
		return fmt.Errorf("expected a running pod, found none for %s%s: fail it later, and check that the kubelet fake is in given.fakes", f.Name, f.Selector)
	}
	return err
}

package world

import (
	"encoding/json"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A user does in a World what the timeline says: it is an event.World.
type user struct{ *World }

// act does what an event says. The outcome has the resourceVersion written.
func (w *World) act(ev *story.Event) (engine.Outcome, error) {
	before := w.API.Version()
	if err := ev.Do.Do(user{w}); err != nil {
		return engine.Outcome{}, err
	}
	out := engine.Outcome{Text: engine.OutcomeOK}
	if after := w.API.Version(); after != before {
		out.Version = after
	}
	return out, nil
}

// errRefused is that of an object that a product, or the server, does not take as things are.
var errRefused = errors.New("400 BadRequest")

func (u user) Apply(object map[string]any) error {
	if lacks(u.state, u.Story.sim.custom, object) {
		return fmt.Errorf("%w: nobody has defined the kind %s yet", errRefused, object["kind"])
	}
	for _, p := range u.Story.sim.packs {
		if p.Refuses == nil {
			continue
		}
		if reason := p.Refuses(u.state, object); reason != "" {
			return fmt.Errorf("%w: %s", errRefused, reason)
		}
	}
	_, err := u.API.Apply(object)
	return err
}

func (u user) Patch(ref engine.Ref, subresource string, merge map[string]any) error {
	data, err := json.Marshal(merge)
	if err != nil {
		return err
	}
	_, err = u.API.Patch(ref, types.MergePatchType, data, subresource)
	return err
}

func (u user) Delete(ref engine.Ref, opts metav1.DeleteOptions) error { return u.API.Delete(ref, opts) }

func (u user) Bind(pod engine.Ref, node string) error { return u.API.Bind(pod, node) }

// Evict asks for an eviction as kubectl drain does. A product may have an admission
// webhook that denies it; what follows from that is up to the story.
func (u user) Evict(pod engine.Ref) error {
	o, err := u.state.Get(pod)
	if err != nil {
		return err
	}
	for _, p := range u.Story.sim.packs {
		if p.Protects == nil {
			continue
		}
		if reason := p.Protects(u.state, o.Content()); reason != "" {
			return fmt.Errorf("429 TooManyRequests: %s", reason)
		}
	}
	return u.API.Evict(pod, metav1.DeleteOptions{})
}

func (u user) Crash(process string) error { return u.stop(process) }

func (u user) Restart(process string) error { return u.kill(process, 0) }

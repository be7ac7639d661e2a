package simulator

import (
	"encoding/json"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// user implements event.World: it performs the timeline's events on a SimulatedCluster. Its errors become step
// outcomes, which are hashed, so their text must not change.
type user struct {
	*SimulatedCluster
	// repeats reports that a fault makes the user repeat the event.
	repeats bool
}

// perform executes a timeline event. The outcome holds the resourceVersion that it wrote, if any.
func (w *SimulatedCluster) perform(ev *scenario.Event, repeats bool) (engine.Outcome, error) {
	before := w.API.Version()
	if err := ev.Do.Do(user{w, repeats}); err != nil {
		return engine.Outcome{}, err
	}
	out := engine.Outcome{Text: engine.OutcomeOK}
	if after := w.API.Version(); after != before {
		out.Version = after
	}
	return out, nil
}

// errRefused marks an object that a product or the server rejects in the cluster's current state.
var errRefused = errors.New("400 BadRequest")

func (u user) Apply(object map[string]any) error {
	if awaitsCRD(u.state, u.compiled.sim.custom, object) {
		return fmt.Errorf("%w: nobody has defined the kind %s yet", errRefused, object["kind"])
	}
	if err := u.admit(object); err != nil {
		return err
	}
	ref, stored := u.stored(object)
	if stored != nil && u.repeats { // a user who repeats kubectl apply removes nothing
		return u.Patch(ref, "", object)
	}
	var err error
	if stored == nil {
		_, err = u.API.Apply(object)
	} else {
		err = u.reapply(ref, stored, object)
	}
	if err == nil {
		u.manifests.set(ref, object)
	}
	return err
}

// stored returns the name of the object that a manifest describes, and its content in the cluster or nil.
func (u user) stored(manifest map[string]any) (engine.Ref, map[string]any) {
	ref := engine.ParseKey(jsonobj.KindOf(manifest), jsonobj.KeyOf(manifest))
	if o, err := u.state.Get(ref); err == nil {
		return ref, o.Content()
	}
	return ref, nil
}

// admit returns an error if the webhooks of a product reject an object.
func (u user) admit(object map[string]any) error {
	for _, p := range u.compiled.sim.packs {
		if p.Refuses == nil {
			continue
		}
		if reason := p.Refuses(u.state, object); reason != "" {
			return fmt.Errorf("%w: %s", errRefused, reason)
		}
	}
	return nil
}

func (u user) Patch(ref engine.Ref, subresource string, merge map[string]any) error {
	if stored, err := u.state.Get(ref); err == nil && subresource == "" { // the server reports a missing object
		if err := u.admit(jsonobj.MergePatch(stored.Content(), merge)); err != nil {
			return err
		}
	}
	data, err := json.Marshal(merge)
	if err != nil {
		return err
	}
	if _, err = u.API.Patch(ref, types.MergePatchType, data, subresource); err == nil && subresource == "" {
		u.manifests.set(ref, jsonobj.MergePatch(u.lastWritten(ref), merge))
	}
	return err
}

func (u user) Delete(ref engine.Ref, opts metav1.DeleteOptions) error { return u.API.Delete(ref, opts) }

func (u user) Bind(pod engine.Ref, node string) error { return u.API.Bind(pod, node) }

// Evict requests an eviction, as kubectl drain does. A product's admission webhook may deny it.
func (u user) Evict(pod engine.Ref) error {
	o, err := u.state.Get(pod)
	if err != nil {
		return err
	}
	if reason := u.denyEviction(o.Content(), false); reason != "" {
		return fmt.Errorf("429 TooManyRequests: %s", reason)
	}
	return u.API.Evict(pod, metav1.DeleteOptions{})
}

// denyEviction returns the reason why the webhook of a product denies the eviction of a pod, or "".
func (w *SimulatedCluster) denyEviction(pod map[string]any, isDryRun bool) (reason string) {
	for _, p := range w.compiled.sim.packs {
		if p.Protects == nil {
			continue
		}
		if reason = p.Protects(w.state, pod); reason == "" {
			continue
		}
		if p.AfterDenial == nil || isDryRun {
			return reason
		}
		if err := p.AfterDenial(w.API, w.state, pod); err != nil {
			return fmt.Sprintf("%s; its webhook failed: %v", reason, err)
		}
		return reason
	}
	return ""
}

func (u user) Crash(process string) error { return u.stop(process) }

func (u user) Restart(process string) error { return u.kill(process, 0) }

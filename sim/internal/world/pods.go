package world

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/cluster/standin"
	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/story"
)

// addPods tells the kubelet what the scenario says of some pods.
func (s *Story) addPods() error {
	given := s.Given.Pods
	if len(given) == 0 {
		return nil
	}
	if !slices.Contains(s.playing, kubelet.StandIn.Name) {
		return fmt.Errorf("%s:%d:%d: pods: nobody runs containers here: add the stand-in kubelet, or say standIns: cluster", given[0].Pos.File, given[0].Pos.Line, given[0].Pos.Column)
	}
	s.standIns = slices.Clone(s.standIns)
	s.standIns[slices.IndexFunc(s.standIns, func(d standin.Definition) bool { return d.Name == kubelet.StandIn.Name })] = kubelet.Of(behavioursOf(given))
	return nil
}

// behavioursOf is what a scenario says of pods, in the kubelet's terms.
func behavioursOf(given []story.Pods) []kubelet.Behaviour {
	all := make([]kubelet.Behaviour, len(given))
	for i, p := range given {
		match, err := labels.Parse(p.Match)
		if err != nil { // it was parsed before
			match = labels.Nothing()
		}
		all[i] = kubelet.Behaviour{
			Match: match, Image: p.Image, Ready: p.Ready, Pull: p.Pull, Stops: p.Stops, StartWithout: p.StartWithout,
			Exit: exitOf(p.Fails), Unhealthy: (*kubelet.Illness)(p.Unhealthy),
		}
		if p.Init != nil {
			all[i].Init = &kubelet.Init{Takes: p.Init.Takes, Exit: exitOf(p.Init.Fails)}
		}
	}
	return all
}

func exitOf(f *story.Failure) *kubelet.Exit {
	if f == nil {
		return nil
	}
	return &kubelet.Exit{Code: f.ExitCode, After: f.After, Times: f.Times}
}

// strangers are what the scenario says of pods and containers that there never were.
func (w *World) strangers() (all []string) {
	behaviours := behavioursOf(w.Story.Given.Pods)
	for i, p := range w.Story.Given.Pods {
		if p.Pos.File != w.Story.Pos.File {
			continue // a project says it for all scenarios
		}
		if whichPods(p) == "" {
			continue // what all pods may start without asks for none
		}
		words, matched := behaviours[i].Unused(behaviours[:i], w.podsSeen())
		if !matched {
			all = append(all, fmt.Sprintf("line %d: pods: there was no pod with %s", p.Pos.Line, whichPods(p)))
			continue
		}
		for _, word := range words {
			needs := cmp.Or(map[string]string{"init": "init container", "unhealthy": "container with a probe"}[word], "container")
			all = append(all, fmt.Sprintf("line %d: pods: %s had no effect: pods with %s had no %s for it, or an entry before says it too", p.Pos.Line, word, whichPods(p), needs))
		}
	}
	return all
}

func whichPods(p story.Pods) string {
	switch {
	case p.Image == "":
		return p.Match
	case p.Match == "":
		return "the image " + p.Image
	}
	return p.Match + " and the image " + p.Image
}

// podsSeen are all revisions of all pods that there were.
func (w *World) podsSeen() (all []map[string]any) {
	trace := w.Engine.Trace()
	see := func(changes []engine.Change) {
		for _, c := range changes {
			if c.Ref.Kind == standin.KindPod && c.After != nil {
				all = append(all, c.After.Content())
			}
		}
	}
	see(trace.Given)
	for i := range trace.Steps {
		see(trace.Steps[i].Changes)
	}
	return all
}

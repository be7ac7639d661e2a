package simulator

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// addPods configures the fake kubelet with the pod behaviour under given.pods.
func (s *compiled) addPods() error {
	given := s.Given.Pods
	if len(given) == 0 {
		return nil
	}
	if !slices.Contains(s.activeFakes, kubelet.Fake.Name) {
		return fmt.Errorf("%s:%d:%d: pods: needs the fake kubelet: add kubelet to fakes, or set fakes: cluster", given[0].Pos.File, given[0].Pos.Line, given[0].Pos.Column)
	}
	s.fakes = slices.Clone(s.fakes)
	s.fakes[slices.IndexFunc(s.fakes, func(d fakekit.Definition) bool { return d.Name == kubelet.Fake.Name })] = kubelet.Of(behavioursOf(given))
	return nil
}

// behavioursOf converts given.pods to the fake kubelet's types.
func behavioursOf(given []scenario.Pods) []kubelet.Behaviour {
	all := make([]kubelet.Behaviour, len(given))
	for i, p := range given {
		match, err := labels.Parse(p.Match)
		if err != nil { // not reached: the loader has validated the selector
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

func exitOf(f *scenario.Failure) *kubelet.Exit {
	if f == nil {
		return nil
	}
	return &kubelet.Exit{Code: f.ExitCode, After: f.After, Times: f.Times}
}

// unusedPodRules describes the entries of given.pods that matched no pod or container.
func (w *SimulatedCluster) unusedPodRules() (all []string) {
	behaviours := behavioursOf(w.Scenario.Given.Pods)
	for i, p := range w.Scenario.Given.Pods {
		if p.Pos.File != w.Scenario.Pos.File {
			continue // the entry comes from vmreplay.yaml, and need not apply to every scenario
		}
		if whichPods(p) == "" {
			continue // an entry without a selector, such as a global startWithout, needs no pod
		}
		words, matched := behaviours[i].Unused(behaviours[:i], w.podsSeen())
		if !matched {
			all = append(all, fmt.Sprintf("line %d: pods: there was no pod with %s", p.Pos.Line, whichPods(p)))
			continue
		}
		for _, word := range words {
			needs := cmp.Or(map[string]string{"init": "init container", "unhealthy": "container with a probe"}[word], "container")
			all = append(all, fmt.Sprintf("line %d: pods: %s had no effect: no pod with %s had a matching %s, or an earlier entry overrides it", p.Pos.Line, word, whichPods(p), needs))
		}
	}
	return all
}

func whichPods(p scenario.Pods) string {
	switch {
	case p.Image == "":
		return p.Match
	case p.Match == "":
		return "the image " + p.Image
	}
	return p.Match + " and the image " + p.Image
}

// podsSeen returns every revision of every pod in the trace.
func (w *SimulatedCluster) podsSeen() (all []map[string]any) {
	trace := w.Engine.Trace()
	see := func(changes []engine.Change) {
		for _, c := range changes {
			if c.Ref.Kind == fakekit.KindPod && c.After != nil {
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

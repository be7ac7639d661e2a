package kubelet

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// Unused returns the scenario keywords of b that had no effect on any of the pods, either because
// they apply to no container or because a Behaviour in before overrides them. matched reports
// whether b selected any container.
func (b Behaviour) Unused(before []Behaviour, pods []map[string]any) (words []string, matched bool) {
	words = b.keywords()
	for _, pod := range pods {
		if !b.Match.Matches(standin.LabelsOf(pod)) {
			continue
		}
		for _, c := range containersOf(pod) {
			matched = matched || b.Image == "" || b.Image == c.image()
			said, taken := b.forContainer(c).keywords(), behaviourFor(before, pod, c).keywords()
			words = slices.DeleteFunc(words, func(word string) bool {
				return slices.Contains(said, word) && !slices.Contains(taken, word)
			})
		}
		if matched && len(words) == 0 {
			break
		}
	}
	return words, matched
}

// keywords returns the scenario keywords of the fields that b sets.
func (b Behaviour) keywords() (all []string) {
	add := func(word string, said bool) {
		if said {
			all = append(all, word)
		}
	}
	add("pull", b.Pull != nil)
	add("init", b.Init != nil)
	add("ready", b.Ready != nil)
	add("unhealthy", b.Unhealthy != nil)
	add("fails", b.Exit != nil)
	add("stops", b.Stops != nil)
	return all
}

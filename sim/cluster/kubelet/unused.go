package kubelet

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/cluster/standin"
)

// Unused tells what a behaviour says in vain, after those before it, in a run with these
// pods: the words of a story that went for no container, and whether it was about any.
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

// words are what a behaviour says something of, as stories call it.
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

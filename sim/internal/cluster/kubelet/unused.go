package kubelet

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
)

// Unused returns the scenario keywords of b that had no effect on any of the pods, either because
// they apply to no container or because an earlier Behaviour, listed in "before", overrides them.
// matched reports whether b selected any container.
func (b Behaviour) Unused(before []Behaviour, pods []map[string]any) (keywords []string, matched bool) {
	keywords = b.keywords()
	for _, pod := range pods {
		if !b.Match.Matches(fakekit.LabelsOf(pod)) {
			continue
		}
		for _, c := range containersOf(pod) {
			matched = matched || b.Image == "" || b.Image == c.image()
			set, overridden := b.forContainer(c).keywords(), mergedFor(before, pod, c).keywords()
			keywords = slices.DeleteFunc(keywords, func(keyword string) bool {
				return slices.Contains(set, keyword) && !slices.Contains(overridden, keyword)
			})
		}
		if matched && len(keywords) == 0 {
			break
		}
	}
	return keywords, matched
}

// keywords returns the scenario keywords of the fields that b sets.
func (b Behaviour) keywords() (all []string) {
	add := func(keyword string, set bool) {
		if set {
			all = append(all, keyword)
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

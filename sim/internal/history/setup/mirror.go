package setup

import (
	"maps"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// A Mirror gives one revision of an operator what preparation adds to another: guessed flags, variables and files, stubs, CRDs,
// objects and permissions. A comparison of the revisions then shows the change, and not two different sets of guesses.
type Mirror struct {
	from, to *discover.Operator
	// seen is a shallow copy of from as it was at the last update.
	seen discover.Operator
}

// NewMirror returns a mirror of all that from gains from now on.
func NewMirror(from, to *discover.Operator) *Mirror {
	m := &Mirror{from: from, to: to}
	m.Skip()
	return m
}

// Skip ignores what has been gained since the last update.
func (m *Mirror) Skip() {
	m.seen = *m.from
	m.seen.CRDs, m.seen.Companions, m.seen.Pod.Args = slices.Clone(m.from.CRDs), slices.Clone(m.from.Companions), slices.Clone(m.from.Pod.Args)
}

// Update passes on what has been gained since the last update. It reports whether the inputs have to be written again.
func (m *Mirror) Update() (changed bool) {
	from, to, seen := m.from, m.to, &m.seen
	to.Stubs, to.Absent = maps.Clone(from.Stubs), slices.Clone(from.Absent)
	if from.RBAC != nil && to.RBAC != nil {
		to.RBAC.Allow = slices.Clone(from.RBAC.Allow)
	}
	gained, lost := lackedBy(seen.CRDs, from.CRDs), lackedBy(from.CRDs, seen.CRDs)
	samePod := SamePod(&seen.Pod, from.Pod)
	if samePod && len(gained)+len(lost) == 0 && len(seen.Installed) == len(from.Installed) && len(seen.Companions) == len(from.Companions) {
		return false
	}
	if !samePod {
		to.Pod = mergePod(&seen.Pod, from.Pod, to.Pod)
	}
	to.CRDs = append(lackedBy(lost, to.CRDs), lackedBy(to.CRDs, gained)...)
	installed := lackedBy(seen.Installed, from.Installed)
	for _, o := range installed { // the revision's own version of an object comes first, because the change may have edited it
		to.InstallOwnObjects(func(ref engine.Ref) bool { return ref == o.Ref() })
		to.InstallSettings(o.Ref())
	}
	to.Installed = append(to.Installed, lackedBy(to.Installed, installed)...)
	for _, c := range seen.Companions {
		if !slices.ContainsFunc(from.Companions, func(kept discover.Companion) bool { return kept.Name == c.Name }) {
			to.RemoveCompanion(c.Name)
		}
	}
	m.Skip()
	return true
}

// lackedBy returns the objects of all whose names are not among those of others.
func lackedBy(others, all []objects.RepositoryObject) []objects.RepositoryObject {
	has := map[engine.Ref]bool{}
	for i := range others {
		has[others[i].Ref()] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(o objects.RepositoryObject) bool { return has[o.Ref()] })
}

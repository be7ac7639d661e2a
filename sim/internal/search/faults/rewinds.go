package faults

import (
	"net/url"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
)

const (
	// maxRewind is how far a kube-apiserver replica may lag at a restart.
	maxRewind = 30 * time.Second
	// rewindsPerChange is how many past states are tried for each change by the user.
	rewindsPerChange = 4
)

// cachedKinds returns the kinds that the processes under test list with resourceVersion=0. Only such
// a list can be stale: a streamed list or one without a resourceVersion is a consistent read.
func (p *Player) cachedKinds() map[string]bool {
	if p.reference.cached != nil {
		return p.reference.cached
	}
	p.reference.cached = map[string]bool{}
	lists := func(s engine.Step) bool { return s.Point.Verb == "list" && p.underTest[s.Point.Process] }
	if p.Scenario.Given.FrontEnds() < 2 || !slices.ContainsFunc(p.reference.steps, lists) {
		return p.reference.cached
	}
	for _, s := range p.detailedReference().Trace.Steps {
		if !lists(s) || s.Exchange == nil {
			continue
		}
		if asked, err := url.Parse(s.Exchange.Path); err == nil && asked.Query().Get("resourceVersion") == "0" {
			p.reference.cached[s.Point.Kind] = true
		}
	}
	return p.reference.cached
}

// lags reports whether a lagging kube-apiserver replica could affect a list, or a restart at any
// other step.
func (g generator) lags(s *engine.Step) bool {
	kinds := g.cachedKinds()
	return len(kinds) > 0 && (s.Point.Verb != "list" || kinds[s.Point.Kind])
}

// rewinds returns schedules in which a process finishes its work for a change or deletion by the
// user, restarts, and sees one of the states that it passed through again. It then repeats what it
// did in that state, although the cluster has moved on. The last change comes first, because earlier
// ones often only prepare it.
func (g generator) rewinds(in windows) (all []fault.Schedule) {
	if len(g.cachedKinds()) == 0 {
		return nil
	}
	covered := time.Duration(0)
	for i := range g.reference.steps {
		user := &g.reference.steps[i]
		if user.Point.Process != engine.User || user.At < covered || !slices.ContainsFunc(user.Changes, func(c engine.Change) bool { return c.Before != nil }) {
			continue
		}
		covered = user.At + maxRewind
		var writes []*engine.Step
		for s := range g.candidateSteps(i, in) {
			if s.At < covered && engine.IsWrite(s.Point.Verb) && len(s.Changes) > 0 && (len(writes) == 0 || s.Point.Process == writes[0].Point.Process) {
				writes = append(writes, s)
			}
		}
		if len(writes) == 0 {
			continue
		}
		last := writes[len(writes)-1]
		var latest []fault.Schedule
		for _, at := range pastStates(user, writes) {
			latest = append(latest, fault.Schedule{{Point: last.Point.String(), Effect: fault.Rewind(last.At - at)}})
		}
		all = append(latest, all...)
	}
	return all
}

// pastStates returns the times to go back to, most harmful first: when the process decided to delete
// something, just before the user's change, and when it decided on another type of write.
func pastStates(user *engine.Step, writes []*engine.Step) []time.Duration {
	var deletions, others []time.Duration
	seen := map[engine.Point]bool{}
	for _, s := range writes {
		switch sort := (engine.Point{Verb: s.Point.Verb, Kind: s.Point.Kind, Detail: s.Point.Detail}); {
		case seen[sort]:
		case sort.Verb == "delete" || sort.Verb == "deletecollection":
			seen[sort], deletions = true, append(deletions, s.Raised)
		default:
			seen[sort], others = true, append(others, s.Raised)
		}
	}
	deletions = deletions[:min(len(deletions), rewindsPerChange-1)]
	all := slices.Compact(slices.Concat(deletions, []time.Duration{user.At - time.Millisecond}, others))
	return all[:min(len(all), rewindsPerChange)]
}

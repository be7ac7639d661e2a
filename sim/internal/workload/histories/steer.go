package histories

import (
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/history/delta"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
)

// maxSteered bounds the fields, or the actions, for which one call queues histories.
const maxSteered = 4

// EditFirst makes the next histories set and remove a field, such as spec.tls, and the first fields below it.
func (s *Subject) EditFirst(path string) {
	for _, p := range slices.Concat(probesWithin(s.Fields, path)...) {
		s.queueHistory(history.Urgent, history.History{Initial: p.states[0]})
		s.queueHistory(history.Urgent, history.Transition{To: p.states[0]}.History())
		s.queueHistory(history.Urgent, history.Transition{From: p.states[0]}.History())
	}
}

// ContinueFirst makes the next histories continue h with one more action each.
func (s *Subject) ContinueFirst(h history.History) {
	for _, action := range s.actions[:min(len(s.actions), maxSteered)] {
		longer := h
		longer.Steps = append(slices.Clone(h.Steps), history.Step{Action: action})
		s.queueHistory(history.Urgent, longer)
	}
}

// EditBesides makes the next histories set and remove a field, and set the first fields below it. These histories do
// not count towards the limit, so they displace no others.
func (s *Subject) EditBesides(path string) {
	for i, probes := range probesWithin(s.Fields, path) {
		s.tryLater(besides, Shard{}, history.Transition{To: probes[0].states[0]}.History(), func(*simrun.Result) {})
		if i == 0 {
			s.tryLater(besides, Shard{}, history.Transition{From: probes[0].states[0]}.History(), func(*simrun.Result) {})
		}
	}
}

// probesWithin returns the first probes of the field at a path, and of each of the first fields below it.
func probesWithin(fields []delta.Field, path string) (all [][]probe) {
	for i := 0; i < len(fields) && len(all) < maxSteered; i++ {
		if probes := firstProbes(&fields[i]); len(probes) > 0 && strings.HasPrefix(fields[i].Path.String()+".", path+".") {
			all = append(all, probes)
		}
	}
	return all
}

// favouredScore outweighs all that a history can reach.
const favouredScore = 1 << 20

// Favour puts the history that has just run before the other novel histories, if it turns out to be novel.
func (q *NovelQueue) Favour(h history.History) { q.favoured = append(q.favoured, h) }

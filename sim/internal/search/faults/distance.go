package faults

import (
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
)

// heartbeatDistance is the priority rank of steps on Events, Leases and other heartbeats. It is the
// largest rank, so faults at those steps are tried last.
const heartbeatDistance = 8

// distances returns a function that gives each step of the run without faults a priority rank, its
// distance: faults at steps with a smaller rank are tried sooner. Objects that a check names or
// that the code under test writes rank before others. Late watch events expose more bugs than
// failed requests. The most productive are late events for a process's own writes, above all its
// creates, because a controller that does not see its new object creates another.
func (g generator) distances() func(*engine.Step) int {
	writers := map[uint64]string{}
	central := map[engine.Ref]bool{}
	beats := map[engine.Ref]bool{}
	named := g.checkSources()
	for i := range g.reference.steps {
		s := &g.reference.steps[i]
		for _, c := range s.Changes {
			if c.After != nil {
				writers[c.After.Version()] = s.Point.Process
				beats[c.Ref] = cause.IsHeartbeat(c)
				central[c.Ref] = central[c.Ref] || g.underTest[s.Point.Process] || strings.Contains(named, strconv.Quote(c.Ref.Key()))
			}
		}
	}
	return func(s *engine.Step) int {
		ref := engine.ParseKey(s.Point.Kind, s.Point.Object)
		turns := 2
		switch {
		case s.Point.Process == engine.User:
			turns = 1
		case !g.underTest[s.Point.Process]:
			turns = 4
		case s.Point.Verb == engine.VerbDeliver && writers[s.Version] == s.Point.Process:
			turns = -1
			if s.Point.Detail == engine.Added {
				turns = -2
			}
		case s.Point.Verb == engine.VerbDeliver || s.Point.Verb == engine.VerbCall || engine.IsWrite(s.Point.Verb):
			turns = 0
		}
		switch {
		case beats[ref] || check.Heartbeat(ref, nil):
			return heartbeatDistance
		case strings.HasPrefix(s.Point.Object, "/"): // an API discovery request
			return turns + 1
		case !central[ref] && s.Point.Object != "" && s.Point.Verb != engine.VerbCall:
			return turns + 1
		}
		return turns
	}
}

// checkSources returns the source text of the checks that a search evaluates.
func (g generator) checkSources() string {
	var all strings.Builder
	for c := range g.checks() {
		traits := c.Demand.Traits()
		all.WriteString(traits.Condition.Source + "\n" + traits.Cause.Source + "\n")
	}
	return all.String()
}

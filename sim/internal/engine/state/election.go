package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// LeaseKind is the kind of a Lease in traces.
const LeaseKind = "Lease"

// An Election is the state of the competition for one Lease, which it follows through the steps of a run.
//
// A program chooses its own identity in the Lease, often a random one. An identity therefore belongs
// to the replica that wrote it. One that no replica wrote is taken as the name of a process.
type Election struct {
	Ref engine.Ref
	// Holder is the process that the Lease names, or "".
	Holder string
	// Duration is how long the Lease is valid after a renewal.
	Duration time.Duration

	replicas []string
	owners   map[string]string // the process of each identity
	terms    map[string]*Term  // the last term of each process since it started
}

// A Term is a period in which a process held the Lease.
type Term struct {
	// Renewed is the time of the last renewal.
	Renewed time.Duration
	// Ended is when the Lease stopped naming the process, or 0 if it still does.
	Ended time.Duration
	// Released is true if the process ended the term itself.
	Released bool
}

// BeginElection returns the election before the first step of a run. key is "namespace/name", and replicas
// are the processes that compete.
func BeginElection(t *engine.Trace, key string, replicas []string) *Election {
	e := &Election{Ref: engine.ParseKey(LeaseKind, key), replicas: replicas, owners: map[string]string{}, terms: map[string]*Term{}}
	e.Observe(&engine.Step{Changes: t.Given})
	return e
}

// ElectionAfter returns the election after all steps of a run.
func ElectionAfter(t *engine.Trace, key string, replicas []string) *Election {
	e := BeginElection(t, key, replicas)
	for i := range t.Steps {
		e.Observe(&t.Steps[i])
	}
	return e
}

// Observe applies the next step.
func (e *Election) Observe(s *engine.Step) {
	writer := s.Point.Process
	if s.Point.Verb == engine.VerbStart {
		delete(e.terms, writer)
	}
	for _, c := range s.Changes {
		if c.Ref != e.Ref {
			continue
		}
		identity, duration := Record(c.After)
		if identity != "" && slices.Contains(e.replicas, writer) {
			e.owners[identity] = writer
			e.terms[writer] = &Term{Renewed: s.At}
			e.Duration = duration
		}
		holder := cmp.Or(e.owners[identity], identity)
		if term := e.terms[e.Holder]; holder != e.Holder && term != nil && term.Ended == 0 {
			term.Ended, term.Released = s.At, writer == e.Holder
		}
		e.Holder = holder
	}
}

// Term returns the last term of a process since it started. ok is false if it has not led since.
func (e *Election) Term(process string) (_ Term, ok bool) {
	if term := e.terms[process]; term != nil {
		return *term, true
	}
	return Term{}, false
}

// Lost reports whether a process that led has reason to believe that it no longer does: the Lease was
// taken from it, or it has not renewed it for a third of its duration. Leaders usually renew several
// times in that period, and give up after two thirds.
func (e *Election) Lost(process string, now time.Duration) bool {
	term, led := e.Term(process)
	return led && (term.Ended > 0 && !term.Released || e.Duration > 0 && now-term.Renewed > e.Duration/3)
}

// Record returns the holder's identity and the duration in a revision of a Lease, which may be nil.
func Record(r engine.Revision) (identity string, duration time.Duration) {
	if r == nil {
		return "", 0
	}
	spec, _ := r.Content()["spec"].(map[string]any)
	identity, _ = spec["holderIdentity"].(string)
	switch seconds := spec["leaseDurationSeconds"].(type) {
	case int64:
		duration = time.Duration(seconds) * time.Second
	case float64:
		duration = time.Duration(seconds) * time.Second
	}
	return identity, duration
}

// Taken returns the key of the first Lease that a process takes for a limited time and then renews,
// or "" if there is none.
func Taken(t *engine.Trace, process string) string {
	for i := range t.Steps {
		s := &t.Steps[i]
		for _, c := range s.Changes {
			if s.Point.Process != process || c.Ref.Kind != LeaseKind {
				continue
			}
			before, _ := Record(c.Before)
			if identity, duration := Record(c.After); identity != "" && identity == before && duration > 0 {
				return c.Ref.Key()
			}
		}
	}
	return ""
}

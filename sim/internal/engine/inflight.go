package engine

import (
	"strings"
	"time"
)

// VerbCommit is the verb of the step in which the server finishes a write that was left in flight.
// Point.Detail holds the verb and the subresource of the request.
const VerbCommit = "commit"

// OutcomeInFlight and OutcomeSuperseded are the outcomes of a write that the server has not finished
// yet, and of its commit if the object has changed in the meantime. They are part of the run hash.
const (
	OutcomeInFlight   = "in flight"
	OutcomeSuperseded = "superseded"
)

// Requested returns the name of the request that a VerbCommit step finishes. It returns any other
// point unchanged.
func (p Point) Requested() Point {
	if p.Verb == VerbCommit {
		p.Verb, p.Detail, _ = strings.Cut(p.Detail, " ")
	}
	return p
}

// CommitLater makes the server finish a write after the given delay, even if its client has been
// answered, has given up or has died by then. A client that still waits gets the response. CommitLater
// reports false, and does nothing, if the decision is not a write to the API server.
//
// kube-apiserver stores a write with a compare-and-swap on the revision that it read, and retries only
// while the client waits. An abandoned write is therefore dropped if its object has changed.
func (d *Decision) CommitLater(after time.Duration) bool {
	r, ok := d.apiRequest()
	if !ok || !IsWrite(r.info.Verb) {
		return false
	}
	e, p := d.engine, d.Point
	p.Verb, p.Detail = VerbCommit, strings.TrimSpace(p.Verb+" "+p.Detail)
	accepted := len(e.trace.Steps)
	isNew := r.info.Verb == "create" && r.info.Subresource == ""
	e.After(p, after, func() Outcome {
		switch {
		case e.waiting[r.id] != nil:
			return r.run()
		case !isNew && e.changedSince(accepted, r.ref()):
			return Outcome{Text: OutcomeSuperseded}
		}
		return outcomeOf(r.serve())
	})
	d.Applied(after)
	return true
}

// changedSince reports whether the step with the given index, or a later one, wrote an object.
func (e *Engine) changedSince(step int, ref Ref) bool {
	for i := step; i < len(e.trace.Steps); i++ {
		for _, c := range e.trace.Steps[i].Changes {
			if c.Ref == ref {
				return true
			}
		}
	}
	return false
}

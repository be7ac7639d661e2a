package engine

import "time"

// An informer identifies the lists and watches of one process for one kind.
type informer struct{ process, kind string }

// staleReplicas models kube-apiserver replicas that lag behind the others. A replica that lags by d
// answers a list with the state of d ago, and the following watch delivers no events until d later.
type staleReplicas struct {
	behind map[string]replica         // the stale API server replica that each process is connected to
	until  map[informer]time.Duration // when the watch after a stale list resumes
}

// A replica is a kube-apiserver instance that serves data that is lag old, from the first list that
// it answers until the time caughtUp. If frozenAt is not 0, it serves the state of that time instead.
type replica struct{ lag, caughtUp, frozenAt time.Duration }

// Rewind is like Kill, but the process restarts on a kube-apiserver replica that received its last
// update the given time before this decision.
func (d *Decision) Rewind(restart, back time.Duration) Outcome {
	e := d.engine
	out := d.Kill(restart, 0)
	if out.Text == OutcomeKilled {
		e.replicas.behind[d.Point.Process] = replica{frozenAt: max(e.now-back, 1)}
	}
	return out
}

// restart connects a restarting process to a replica that is stale by lag, or to a current one if
// lag is 0.
func (r *staleReplicas) restart(process string, lag time.Duration) {
	delete(r.behind, process)
	if lag > 0 {
		r.behind[process] = replica{lag: lag}
	}
}

// markStale sets Request.Stale on a list if its process is connected to a replica that has not
// caught up.
func (r *staleReplicas) markStale(q *Request, info RequestInfo, now time.Duration) {
	asked, ok := r.behind[q.Process]
	if !ok || q.Stale != 0 || info.Verb != "list" {
		return
	}
	if asked.frozenAt > 0 {
		asked.lag = now - asked.frozenAt
	}
	if asked.caughtUp == 0 {
		asked.caughtUp = now + asked.lag
		r.behind[q.Process] = asked
	}
	if now < asked.caughtUp {
		q.Stale = asked.lag
	}
}

// recordStaleList records that a list returned stale data.
func (r *staleReplicas) recordStaleList(q *Request, info RequestInfo, now time.Duration) {
	r.until[informer{q.Process, info.Kind}] = now + q.Stale
}

// wasStale reports whether the informer's last list was stale and its watch has not started yet.
func (r *staleReplicas) wasStale(q *Request, info RequestInfo) bool {
	_, ok := r.until[informer{q.Process, info.Kind}]
	return ok
}

// resumeTime returns the earliest time at which the watch after a stale list delivers events. It
// returns 0 if the list was not stale.
func (r *staleReplicas) resumeTime(process, kind string) time.Duration {
	at := r.until[informer{process, kind}]
	delete(r.until, informer{process, kind})
	return at
}

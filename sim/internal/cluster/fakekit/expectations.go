package fakekit

import "time"

// ExpectationTimeout is how long a controller waits for the watch events of its own writes.
const ExpectationTimeout = 5 * time.Minute

// Expectations tracks, by reconcile key, a controller's own creates and deletes whose watch events
// have not arrived. Until they do, the controller must not trust its cache.
type Expectations map[string]expectation

type expectation struct {
	creations int
	deletions map[string]bool // keys of the objects whose deletion is expected
	since     time.Duration
}

// ExpectCreations expects n creates, replacing any earlier expectation for the key.
func (e Expectations) ExpectCreations(key string, n int, now time.Duration) {
	e[key] = expectation{creations: n, since: now}
}

// ExpectDeletion expects the deletion of one object, replacing any earlier expectation for the key.
func (e Expectations) ExpectDeletion(key, object string, now time.Duration) {
	e[key] = expectation{deletions: map[string]bool{object: true}, since: now}
}

// CreationObserved records that an expected create was observed or failed.
func (e Expectations) CreationObserved(key string) {
	if x, ok := e[key]; ok && x.creations > 0 {
		x.creations--
		e[key] = x
	}
}

// DeletionObserved records that an expected delete was observed or failed.
func (e Expectations) DeletionObserved(key, object string) {
	delete(e[key].deletions, object)
}

// Creating reports whether a create is expected, even if the expectation has timed out.
func (e Expectations) Creating(key string) bool { return e[key].creations > 0 }

// Deleting reports whether a delete is expected, even if the expectation has timed out.
func (e Expectations) Deleting(key string) bool { return len(e[key].deletions) > 0 }

// Satisfied reports whether the key's expectations are fulfilled or have timed out.
func (e Expectations) Satisfied(key string, now time.Duration) bool { return !e[key].open(now) }

// AnyOpen reports whether any key has unsatisfied expectations.
func (e Expectations) AnyOpen(now time.Duration) bool {
	for _, x := range e {
		if x.open(now) {
			return true
		}
	}
	return false
}

func (x expectation) open(now time.Duration) bool {
	return x.creations+len(x.deletions) > 0 && now-x.since <= ExpectationTimeout
}

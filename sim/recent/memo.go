package recent

import "sync"

// A Memo caches the recent results of a function, including its errors. It is safe for concurrent
// use.
type Memo[K comparable, V any] struct {
	mu    sync.Mutex
	known Map[K, outcome[V]]
}

type outcome[V any] struct {
	value V
	err   error
}

// Get returns the cached result for key, or calls compute, whose result must depend only on the
// key. Concurrent callers do not wait for each other's compute.
func (m *Memo[K, V]) Get(key K, compute func() (V, error)) (V, error) {
	m.mu.Lock()
	o, known := m.known.Get(key)
	m.mu.Unlock()
	if !known {
		o.value, o.err = compute()
		m.mu.Lock()
		m.known.Put(key, o)
		m.mu.Unlock()
	}
	return o.value, o.err
}

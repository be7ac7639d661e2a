package recent

import "sync"

// A Memo remembers what a function gave lately, its errors too. Several goroutines may use it at a time.
type Memo[K comparable, V any] struct {
	mu    sync.Mutex
	known Map[K, outcome[V]]
}

type outcome[V any] struct {
	value V
	err   error
}

// Get gives what compute gives, which has to depend on the key alone. Others do not wait for it.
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

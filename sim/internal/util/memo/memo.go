package memo

import (
	"slices"
	"sync"
	"weak"

	"github.com/vmreplay/vmreplay/sim/internal/util/singlerun"
)

// singleRunSize is large enough for the objects that one test works on.
const singleRunSize = 256

// memoSize returns the number of entries in one generation of a Memo.
func memoSize() int {
	if singlerun.IsActive() {
		return singleRunSize
	}
	return size
}

// A Memo caches the recent results of a function, including its errors. It is safe for concurrent
// use. Besides the limit of a Map, Age evicts its entries.
type Memo[K comparable, V any] struct {
	mu    sync.Mutex
	known Map[K, outcome[V]]
	aging bool // the memo is in filled
}

type outcome[V any] struct {
	value V
	err   error
}

// Get returns the cached result for key, or calls compute, whose result must depend only on the
// key. Concurrent callers do not wait for each other's compute.
func (m *Memo[K, V]) Get(key K, compute func() (V, error)) (V, error) {
	m.mu.Lock()
	o, known := m.known.get(key, memoSize())
	m.mu.Unlock()
	if !known {
		o.value, o.err = compute()
		m.put(key, o)
	}
	return o.value, o.err
}

func (m *Memo[K, V]) put(key K, o outcome[V]) {
	m.mu.Lock()
	m.known.put(key, o, memoSize())
	first := !m.aging
	m.aging = true
	m.mu.Unlock()
	if first {
		self := weak.Make(m)
		register(func() bool { m := self.Value(); return m != nil && m.age() })
	}
}

// age starts a new generation, and reports whether any entry is left.
func (m *Memo[K, V]) age() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.known.now, m.known.old = nil, m.known.now
	m.aging = m.known.Len() > 0
	return m.aging
}

// filled holds a function for each Memo with entries. It ages the memo, and reports whether any are left.
var filled struct {
	sync.Mutex
	all []func() bool
}

func register(age func() bool) {
	filled.Lock()
	defer filled.Unlock()
	filled.all = append(filled.all, age)
}

// Age makes every Memo evict the entries that were not used since the previous call. The size of
// entries varies too much for their number to bound memory, so a program calls Age when its heap
// is large.
func Age() {
	filled.Lock()
	defer filled.Unlock()
	filled.all = slices.DeleteFunc(filled.all, func(age func() bool) bool { return !age() })
}

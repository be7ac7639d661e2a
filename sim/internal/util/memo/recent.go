// Package memo provides a cache that evicts the entries that were not used recently.
package memo

// size is large enough for the objects that most runs of a scenario share. That many pods take
// about ten megabytes.
const size = 4096

// A Map keeps at least the 4096 most recently used entries, and at most twice as many. It is not
// safe for concurrent use.
type Map[K comparable, V any] struct{ now, old map[K]V }

// Get returns the value for a key, and marks it as recently used.
func (m *Map[K, V]) Get(key K) (value V, ok bool) { return m.get(key, size) }

func (m *Map[K, V]) get(key K, generationSize int) (value V, ok bool) {
	if value, ok = m.now[key]; ok {
		return value, true
	}
	if value, ok = m.old[key]; ok {
		m.put(key, value, generationSize)
	}
	return value, ok
}

// Put sets the value of a key.
func (m *Map[K, V]) Put(key K, value V) { m.put(key, value, size) }

func (m *Map[K, V]) put(key K, value V, generationSize int) {
	if m.now == nil || len(m.now) >= generationSize {
		m.now, m.old = make(map[K]V), m.now
	}
	m.now[key] = value
}

// Len returns the number of entries. An entry that is in both generations counts twice.
func (m *Map[K, V]) Len() int { return len(m.now) + len(m.old) }

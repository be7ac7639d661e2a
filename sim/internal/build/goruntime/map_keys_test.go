package goruntime

import (
	"maps"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"testing"
)

// A pair is a mixed key if one of its fields is a pointer and the other is not plain memory or
// leaves padding.
type pair[A, B comparable] struct {
	a A
	b B
}

func pairOf[A, B comparable](a A, b B) pair[A, B] { return pair[A, B]{a, b} }

// orderOf returns the iteration order of a map of 40 keys. It panics if a key cannot be found.
func orderOf[K comparable](key func(i int) K) []int {
	m := map[K]int{}
	for i := range 40 {
		m[key(i)] = i
	}
	for k, i := range m {
		if got, ok := m[k]; !ok || got != i {
			panic("key " + strconv.Itoa(i) + " is lost")
		}
	}
	return slices.Collect(maps.Values(m))
}

// mixedKeys emits the order of maps whose keys hold heap pointers but are not plain memory.
func mixedKeys(emit func(...any)) {
	emit(orderOf(func(int) pair[*int, string] { return pairOf(new(int), "x") }))
	emit(orderOf(func(int) pair[bool, *int] { return pairOf(true, new(int)) }))
	emit(orderOf(func(int) pair[float64, chan int] { return pairOf(1.5, make(chan int)) }))
	emit(orderOf(func(int) pair[any, *int] { return pairOf[any](new(int), new(int)) }))
	emit(orderOf(func(int) pair[any, string] { return pairOf[any](pairOf(new(int), "x"), "y") }))
	emit(orderOf(func(int) pair[string, [2]*int] { return pairOf("x", [2]*int{nil, new(int)}) }))
	emit(orderOf(func(int) [9]pair[*int, string] { return [9]pair[*int, string]{8: {a: new(int)}} })) // stored indirectly
	emit(orderOf(func(i int) pair[*int, string] { return pairOf([]*int{nil, new(int)}[i%2], strconv.Itoa(i)) }))
}

// Equal mixed keys find the same entry, also after a garbage collection and whatever their blank
// fields hold.
func TestBubbleMixedKeysAreFound(t *testing.T) {
	type key struct {
		p    *int
		_    *int
		name string
	}
	m, pointers := map[key]int{}, []*int{nil, &unmarshalCalls}
	for range 100 {
		pointers = append(pointers, new(int))
	}
	for i, p := range pointers {
		m[key{p, new(int), strconv.Itoa(1000 + i)}] = i
	}
	runtime.GC()
	for i, p := range pointers {
		if got, ok := m[key{p: p, name: strconv.Itoa(1000 + i)}]; !ok || got != i {
			t.Errorf("key %d has the value %d, found: %v", i, got, ok)
		}
	}
}

// Saved runs depend on the order of maps that hold no heap pointer in a mixed key.
func TestBubbleMixedKeysLeaveOtherMapsAlone(t *testing.T) {
	if seedRun == nil {
		return
	}
	run := func(before func(*int)) string {
		return runInBubble(t, func(emit func(...any)) {
			emit(orderOf(func(int) *int { p := new(int); before(p); return p }))
		}, 1, [5]uint64{})
	}
	mixed := map[pair[*int, string]]bool{}
	want := run(func(*int) {})
	if got := run(func(p *int) { mixed[pairOf(new(int), "")], mixed[pairOf(p, "")] = true, true }); got != want {
		t.Errorf("mixed keys changed the order of a map of pointers:\n%s%s", got, want)
	}

	// The compiler hashes nil like the integer 0. Where an iteration starts depends on the type.
	var zeros, nils []int
	runInBubble(t, func(func(...any)) {
		zeros = orderOf(func(i int) pair[pair[uintptr, int], string] { return pairOf(pairOf(uintptr(0), i), "x") })
		nils = orderOf(func(i int) pair[pair[*int, int], string] { return pairOf(pairOf((*int)(nil), i), "x") })
	}, 1, [5]uint64{})
	start := slices.Index(nils, zeros[0])
	if got := slices.Concat(nils[start:], nils[:start]); !slices.Equal(got, zeros) {
		t.Errorf("keys with a nil pointer have the order %v, want %v", got, zeros)
	}
}

// BenchmarkMapKeys measures a lookup. Run it with and without the patched runtime to get the cost of
// the patches as a ratio.
func BenchmarkMapKeys(b *testing.B) {
	benchmarkKey(b, "string", strconv.Itoa)
	benchmarkKey(b, "strings", func(i int) pair[string, string] { return pairOf("default", strconv.Itoa(i)) })
	benchmarkKey(b, "pointer", func(int) *[8]int { return new([8]int) })
	benchmarkKey(b, "mixed", func(i int) pair[*[8]int, string] { return pairOf(new([8]int), strconv.Itoa(i)) })
}

// BenchmarkDeepEqual measures reflect.DeepEqual, which records each pair of pointers in a mixed key.
func BenchmarkDeepEqual(b *testing.B) {
	var x, y []*int
	for range 100 {
		x, y = append(x, new(int)), append(y, new(int))
	}
	for b.Loop() {
		if !reflect.DeepEqual(x, y) {
			b.Fatal("equal slices differ")
		}
	}
}

func benchmarkKey[K comparable](b *testing.B, name string, key func(int) K) {
	b.Run(name, func(b *testing.B) {
		var keys [128]K
		m := map[K]bool{}
		for i := range keys {
			keys[i] = key(i)
			m[keys[i]] = true
		}
		for i := 0; b.Loop(); i++ {
			if !m[keys[i%len(keys)]] {
				b.Fatal("a key is lost")
			}
		}
	})
}

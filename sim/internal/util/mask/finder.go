package mask

import (
	"iter"
	"slices"
)

// A finder says where a text may have one of many others, each of at least minMasked bytes. Its cost does not grow with the
// number of those that begin alike, as the generated values of Secrets do. The zero value finds nothing.
type finder struct {
	// lengths holds the lengths of the texts that have certain first bytes, longest first.
	lengths map[string][]int
	// begins has an entry for each hash of those bytes, which spares most positions of a text the map.
	begins [1 << 16]bool
}

func hashAt(text string, i int) uint16 {
	return uint16((uint32(text[i]) | uint32(text[i+1])<<8 | uint32(text[i+2])<<16 | uint32(text[i+3])<<24) * 2654435761 >> 16)
}

func (f *finder) add(text string) {
	if f.lengths == nil {
		f.lengths = map[string][]int{}
	}
	start := text[:minMasked]
	at, isKnown := slices.BinarySearchFunc(f.lengths[start], len(text), func(length, wanted int) int { return wanted - length })
	if !isKnown {
		f.lengths[start] = slices.Insert(f.lengths[start], at, len(text))
	}
	f.begins[hashAt(start, 0)] = true
}

func (f *finder) mayBeginAt(text string, i int) bool { return f.begins[hashAt(text, i)] }

// candidatesAt yields the parts of a text from a position that have the first bytes and the length of an added one.
func (f *finder) candidatesAt(text string, i int) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, length := range f.lengths[text[i:i+minMasked]] {
			if i+length <= len(text) && !yield(text[i:i+length]) {
				return
			}
		}
	}
}

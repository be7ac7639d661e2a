package racefile

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

const (
	// maxPageBytes bounds the JSON that a page holds for the rows of one run, before compression.
	maxPageBytes = 32 << 20
	// rowBytes is what a row costs without its objects and bodies. It also bounds the number of rows.
	rowBytes = 2 << 10
	// maxPageNotes bounds the operations of work queues, which a polling controller makes without any row.
	maxPageNotes = 50_000
)

// markedRows returns the indices of the faults and of the operations that race.
func markedRows(rows []*Row) (marked []int) {
	for i, r := range rows {
		if r.Side != 0 || r.Fault() != "" {
			marked = append(marked, i)
		}
	}
	return marked
}

// keptRows returns the ascending indices of the rows that fit a limit. If not all do, the end gets half of the limit, because
// a failure is there. The beginning gets a quarter, and the rows around the marked ones share the rest.
func keptRows(rows []*Row, marked []int, limit int) []int {
	if all := walk(rows, 0, 1, limit); len(all) == len(rows) {
		return all
	}
	kept := slices.Concat(walk(rows, 0, 1, limit/4), walk(rows, len(rows)-1, -1, limit/2))
	for _, i := range marked {
		share := limit / 8 / len(marked)
		kept = slices.Concat(kept, walk(rows, i, -1, share), walk(rows, i, 1, share))
	}
	slices.Sort(kept)
	return slices.Compact(kept)
}

// keptOfBoth is like keptRows, for the run of a finding and the run without faults. Both keep the same rows up to the first
// at which they differ, so that the page finds that row.
func keptOfBoth(found, reference []*Row, limit int) (ofFound, ofReference []int) {
	parting := 0
	for parting < min(len(found), len(reference))-1 && isSameRow(found[parting], reference[parting]) {
		parting++
	}
	ofFound = keptRows(found, append(markedRows(found), parting), limit)
	shared, _ := slices.BinarySearch(ofFound, parting)
	own := keptRows(reference, []int{parting}, limit)
	first, _ := slices.BinarySearch(own, parting)
	return ofFound, slices.Concat(ofFound[:shared], own[first:])
}

func isSameRow(a, b *Row) bool {
	return a.At == b.At && a.Name() == b.Name() && a.Outcome == b.Outcome && a.Version == b.Version
}

// gapBefore returns how many rows are left out directly before the kept one at a position.
func gapBefore(kept []int, position int) int {
	if position == 0 || position == len(kept) {
		return 0
	}
	return kept[position] - kept[position-1] - 1
}

// keptNotes returns the last notes among the kept rows.
func keptNotes(notes []engine.Note, kept []int) []engine.Note {
	notes = slices.DeleteFunc(notes, func(n engine.Note) bool { return gapBefore(kept, n.After) > 0 })
	return notes[max(len(notes)-maxPageNotes, 0):]
}

// walk returns the index from, and those that follow it in a direction while the rows fit a limit.
func walk(rows []*Row, from, direction, limit int) (indices []int) {
	for i := from; 0 <= i && i < len(rows); i += direction {
		limit -= bytesOf(rows[i])
		if limit < 0 && i != from {
			break
		}
		indices = append(indices, i)
	}
	return indices
}

// bytesOf estimates the JSON of a row. It is an upper bound for most rows, because a page stores a shared revision once.
func bytesOf(r *Row) int {
	bytes := rowBytes + revisionBytes(r.Revision)
	for _, c := range r.Changes {
		bytes += revisionBytes(c.After)
	}
	if r.Exchange != nil {
		bytes += min(len(r.Exchange.Body), maxBodyBytes) + min(len(r.Exchange.Answer), maxBodyBytes)
	}
	return bytes
}

// maxBodyBytes is the size of the largest body that a record stores.
const maxBodyBytes = 16 << 10

func revisionBytes(r engine.Revision) int {
	if r == nil {
		return 0
	}
	return valueBytes(r.Content())
}

func valueBytes(value any) int {
	const punctuation = 4
	bytes := punctuation
	switch v := value.(type) {
	case string:
		bytes += len(v)
	case []any:
		for _, item := range v {
			bytes += valueBytes(item)
		}
	case map[string]any:
		for key, item := range v {
			bytes += len(key) + valueBytes(item)
		}
	}
	return bytes
}

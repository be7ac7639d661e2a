package verdict

import (
	"cmp"
	"slices"
)

// ItemCounts count the items of one kind, for a headline.
type ItemCounts struct {
	Passed, Failed int
	// NotStarted counts the items that never began, and NoVerdict all other items that have neither passed nor failed.
	NotStarted, NoVerdict int
	// Forgiven counts those among the passed items that have failed before.
	Forgiven int
}

// Count returns the counts of one kind of items.
func (r *Record) Count(kind Kind) (t ItemCounts) {
	for _, e := range r.Entries() {
		if e.Kind != kind {
			continue
		}
		switch e.Result {
		case Passed:
			t.Passed++
			t.Forgiven += min(e.Forgiven, 1)
		case Failed:
			t.Failed++
		case NotStarted:
			t.NotStarted++
		default:
			t.NoVerdict++
		}
	}
	return t
}

// Objections returns the entries that have not passed, beginning with those that decide the exit code.
func (r *Record) Objections() []Entry {
	all := slices.DeleteFunc(slices.Clone(r.Entries()), func(e Entry) bool { return e.Result == Passed })
	slices.SortStableFunc(all, func(a, b Entry) int { return cmp.Compare(b.Result, a.Result) })
	return all
}

// Explain says why an entry has not passed. Without a Reason, it names the item and its result.
func (e Entry) Explain() string {
	return cmp.Or(e.Reason, e.Item.String()+": "+e.Result.String())
}

package verdict

// A Record holds what a command has planned, and the result of each item. The zero Record is empty, and
// a nil Record has no items either.
type Record struct {
	entries []Entry
	index   map[Item]int
}

// An Entry is a planned item with its result.
type Entry struct {
	Item
	Result ItemResult
	// Reason tells the user why the item has not passed. It may be empty if the item's own output says why.
	Reason string
	// Forgiven counts the earlier failures that a rerun has replaced.
	Forgiven int

	hasResult bool
}

// NewRecord returns a record that plans some items.
func NewRecord(items ...Item) *Record {
	r := &Record{}
	r.Plan(items...)
	return r
}

// Plan adds items that must pass. An item that is planned already keeps its result.
func (r *Record) Plan(items ...Item) {
	if r.index == nil {
		r.index = map[Item]int{}
	}
	for _, item := range items {
		if _, isPlanned := r.index[item]; !isPlanned {
			r.index[item] = len(r.entries)
			r.entries = append(r.entries, Entry{Item: item})
		}
	}
}

// entryOf plans an item if need be, because some work is known only when it has happened, such as a finding or a subtest.
func (r *Record) entryOf(item Item) *Entry {
	r.Plan(item)
	return &r.entries[r.index[item]]
}

// Set records a result. Of several results for one item the greatest counts, so a pass never hides a failure.
func (r *Record) Set(item Item, result ItemResult, reason string) {
	e := r.entryOf(item)
	if e.hasResult && e.Result >= result {
		return
	}
	e.hasResult = true
	e.Result = result
	e.Reason = reason
}

// Rerun records that a later run of an item has passed, which forgives a failure of that item, or completes an item that an
// earlier run has not reached. It is the only way to improve a result. A run with another Setup is another item, and
// forgives nothing.
func (r *Record) Rerun(item Item) {
	e := r.entryOf(item)
	if e.Result > Failed {
		return
	}
	if e.Result == Failed {
		e.Forgiven++
	}
	e.hasResult = true
	e.Result = Passed
	e.Reason = ""
}

// Add enters the plan and the results of another record, such as that of one stage of a command.
func (r *Record) Add(other *Record) {
	for _, e := range other.Entries() {
		r.entryOf(e.Item).Forgiven += e.Forgiven
		if e.hasResult {
			r.Set(e.Item, e.Result, e.Reason)
		}
	}
}

// Entries returns the items in the order in which they were planned. The caller must not change them.
func (r *Record) Entries() []Entry {
	if r == nil {
		return nil
	}
	return r.entries
}

// ResultOf returns the result of an item. An item that is not planned has not started.
func (r *Record) ResultOf(item Item) ItemResult {
	if r == nil {
		return NotStarted
	}
	i, isPlanned := r.index[item]
	if !isPlanned {
		return NotStarted
	}
	return r.entries[i].Result
}

// Result returns the greatest result. It is Passed only if the record has an item, and every item has passed.
func (r *Record) Result() ItemResult {
	entries := r.Entries()
	if len(entries) == 0 {
		return NotStarted
	}
	greatest := entries[0].Result
	for _, e := range entries {
		greatest = max(greatest, e.Result)
	}
	return greatest
}

// Passed reports whether everything that was planned has run and passed.
func (r *Record) Passed() bool { return r.Result() == Passed }

// Code returns the exit code of the command.
func (r *Record) Code() Code { return r.Result().Code() }

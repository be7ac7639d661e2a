package coverage

// A Set holds the IDs of the blocks that ran, as runs report them.
type Set map[uint64]bool

// Add adds the blocks of a run.
func (s Set) Add(ids []uint64) {
	for _, id := range ids {
		s[id] = true
	}
}

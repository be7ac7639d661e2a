package coverage

// A BlockSet holds the IDs of the blocks that ran, as runs report them.
type BlockSet map[uint64]bool

// Add adds the blocks of a run.
func (s BlockSet) Add(ids []uint64) {
	for _, id := range ids {
		s[id] = true
	}
}

package try

// commonHistories is how many histories of a kind every shard runs: those of the first round. They reach most of
// the code, and only they may add CRDs, on which the keys of all later runs depend.
const commonHistories = historiesPerSchedule * quickBudget

// leavesLead reports whether another shard searches the next lead, and then drops it.
func (k *kindHistories) leavesLead() bool {
	h, passed := k.PassLead()
	if h != nil {
		k.scenario(*h) // this takes its name, on which the names and thus the keys of later leads depend
	}
	return passed
}

// searchGuesses searches the histories that only this shard has run, and that reach new code as far as it knows.
// The merge may have no use for them, so each kind gets only the shard's part of limit.
func (s *session) searchGuesses(limit int) error {
	if !s.isShard() {
		return nil
	}
	for _, k := range s.history.kinds {
		for ; k.guesses*s.shards.division.count < limit && !s.interrupted(); k.guesses++ {
			if err := k.searchLead(k.NextGuess); err != nil {
				return err
			}
		}
	}
	return nil
}

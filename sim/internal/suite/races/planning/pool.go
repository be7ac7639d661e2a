package planning

// A TrialPool holds the trials of one kind that one test has not had.
type TrialPool[T KeyedTrial] struct {
	// Untried and Held are the trials of the plan. Offer has held back the latter.
	Untried, Held []T
	// Spare holds the trials that have no aim, or whose aims the plan tries in other tests. They fill the room that the planned
	// ones leave in a round. Before Choose, all trials are spare.
	Spare []T
}

// Offer does for one test what Planner.Offer says.
func (p *TrialPool[T]) Offer(isDue func(TrialKey) bool) {
	p.Untried, p.Held = Divide(isDue, p.Untried, p.Held)
}

// A PricedPool is the TrialPool of a test, with the Test and the Cost of each aimedTrial in it.
type PricedPool[T KeyedTrial] struct {
	*TrialPool[T]
	Test string
	Cost int
}

// A keyTaker points to a trial, which embeds its TrialKey.
type keyTaker[T any] interface {
	*T
	setKey(TrialKey)
}

// Choose moves the spare trials that cover all aims into the plan, and returns their keys.
func Choose[T KeyedTrial, P keyTaker[T]](pools []PricedPool[T], aimsOf func(test string, trial T) []Aim) (plan []TrialKey) {
	var candidates []aimedTrial
	for _, pool := range pools {
		for _, t := range pool.Spare {
			candidates = append(candidates, aimedTrial{Test: pool.Test, Cost: pool.Cost, Aims: aimsOf(pool.Test, t)})
		}
	}
	keys := cover(candidates)
	for _, pool := range pools {
		for i := range pool.Spare {
			P(&pool.Spare[i]).setKey(keys[i])
		}
		keys = keys[len(pool.Spare):]
		pool.Untried, pool.Spare = Divide(TrialKey.IsPlanned, pool.Spare)
		plan = append(plan, KeysOf(pool.Untried...)...)
	}
	return plan
}

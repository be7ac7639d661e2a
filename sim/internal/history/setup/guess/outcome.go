package guess

// A ProbeOutcome is what the search needs to know about a probe.
type ProbeOutcome struct {
	Score
	// Sample identifies the sample. A need gets its probes once for each sample and stage.
	Sample string
	// Steps is the length of the run, for which the ledger pays.
	Steps int
	// Invented reports that the setup has a guess whose content the operator might reasonably reject.
	Invented bool
	// Shortfall says in one line why the sample has got no further.
	Shortfall string
	// Rejection is the answer with which an object was refused, and Reasons holds the words of that answer.
	Rejection string
	Reasons   map[string]bool
}

func (o *ProbeOutcome) tried(key string) triedNeed { return triedNeed{o.Sample, o.Stage, key} }

// beats is like Score.Beats. A check that fails with nothing but the repository's own objects is a finding, and does
// not count against them.
func (o *ProbeOutcome) beats(old *ProbeOutcome, gain int) bool {
	score := o.Score
	if !o.Invented {
		score.Failed = min(score.Failed, old.Failed)
	}
	return score.Beats(old.Score, gain)
}

// rejectedForLess reports whether a guess has removed one of several reasons for a rejection. The others may then
// be worth another try, although none is new.
func (o *ProbeOutcome) rejectedForLess(old *ProbeOutcome) bool {
	if old.Stage != Rejected || o.Stage != Rejected {
		return false
	}
	for word := range old.Reasons {
		if !o.Reasons[word] {
			return true
		}
	}
	return false
}

package verdict

// An ItemResult says what has become of a planned item. The results are ordered: of two results, the greater decides the exit code.
type ItemResult int

const (
	// Passed means that the item has run and passed.
	Passed ItemResult = iota - 2
	// Unfinished means that the item has not run to its end, for example because the user has interrupted a search.
	Unfinished
	// NotStarted is the result of an item until the command records another. It is the zero value.
	NotStarted
	// Failed means that the item has run and failed, or that it has not run although the user has demanded that it does.
	Failed
	// Unreliable means that the item has hung, was nondeterministic, or has left a damaged record. It outweighs a failure,
	// because the cause may have affected the other items too.
	Unreliable
	// Rejected means that bad input has kept the item from running, such as a package that does not build.
	Rejected
)

// Code returns the exit code of a command whose greatest result is r.
func (r ItemResult) Code() Code {
	switch r {
	case Passed:
		return codeOf(numberPassed)
	case Failed:
		return codeOf(numberFailed)
	case Rejected:
		return codeOf(numberBadInput)
	default:
		return codeOf(numberNoVerdict)
	}
}

// HasRun reports whether the item has passed or failed.
func (r ItemResult) HasRun() bool { return r == Passed || r == Failed }

// String returns the word for the result in reports.
func (r ItemResult) String() string {
	switch r {
	case Passed:
		return "passed"
	case Unfinished:
		return "unfinished"
	case NotStarted:
		return "not started"
	case Failed:
		return "failed"
	case Rejected:
		return "rejected"
	default:
		return "unreliable"
	}
}

// ResultOfCode returns the result for an exit code that a report has stored. It outweighs a failure only for bad input.
func ResultOfCode(number int) ItemResult {
	switch number {
	case numberPassed:
		return Passed
	case numberFailed:
		return Failed
	case numberBadInput:
		return Rejected
	default:
		return Unfinished
	}
}

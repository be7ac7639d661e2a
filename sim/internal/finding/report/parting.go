package report

// A Parting is the place where a failing run parts from a run of the same scenario that passes.
type Parting struct {
	// Check is the failed check that the parting matters to, and Variant the variant or patch set of the passing run.
	Check   string `json:"check"`
	Variant string `json:"variant"`
	// Text says what the failing run does, as in "the controller did not delete Pod default/a". Passing is the predicate for
	// the other run, as in "does so at 61s".
	Text    string      `json:"text"`
	Passing string      `json:"passing"`
	Mark    PartingMark `json:"-"`
}

// A PartingMark locates a Parting in the timeline of the failing run.
type PartingMark struct {
	// Label is a short form of Parting.Text, such as "did not delete the Pod".
	Label string `json:"label"`
	// Process is the controller, and Kind the kind of the object that only one run writes.
	Process string `json:"process"`
	Kind    string `json:"kind"`
	// Step is the index of the surplus write, or of the last step before the write is due. Event is that of the watch event
	// which leads to the write, or -1.
	Step  int `json:"step"`
	Event int `json:"event"`
	// Reconcile is the reconcile that follows Event, or nil.
	Reconcile *Reconcile `json:"reconcile,omitempty"`
}

// A Reconcile names one attempt of a work queue key. Number counts from 1.
type Reconcile struct {
	Queue  string `json:"queue"`
	Key    string `json:"key"`
	Number int    `json:"number"`
}

// PartingText returns the sentences for r.Parting, or "".
func (r Result) PartingText() string {
	if r.Parting == nil {
		return ""
	}
	other := "The variant " + r.Parting.Variant
	if r.Product != "" && r.Parting.Variant == Unpatched {
		other = r.Product + " without patches"
	} else if r.Product != "" {
		other = "The patch set " + r.Parting.Variant
	}
	return OneLine(r.Parting.Text + ". " + other + " " + r.Parting.Passing + ", and passes.")
}

package render

// An Account describes a failing run in sentences. A finding keeps the account, because the run itself is
// discarded after the analysis.
type Account struct {
	Title string `json:"title"`
	// Product is the name by which users know the only program of the run, or "".
	Product string `json:"product,omitempty"`
	// Harm says how a check of the scenario's author fails, such as "stuck". People see it in place of the rank drift, which such
	// a check has by default.
	Harm string `json:"harm,omitempty"`
	// Faults describes the injected faults.
	Faults []string `json:"faults,omitempty"`
	Effect []string `json:"effect,omitempty"`
	// Conduct says how the operator reacts to the trigger, and Remedy how that is usually fixed.
	Conduct []string `json:"conduct,omitempty"`
	Remedy  string   `json:"remedy,omitempty"`
	// Partial is the write that a reconcile completed before one of its requests failed, such as "creating
	// Job a".
	Partial string `json:"partial,omitempty"`
	// Source is the marked line as it was when the failure was found.
	Source *Excerpt `json:"source,omitempty"`
	// Search is the command that finds the failure again.
	Search string `json:"-"`
	// Number is the number under which the finding was announced, or 0.
	Number int `json:"-"`
	// Indexed reports that the finding is in this machine's index (package scenario), so that "vmreplay run
	// ID" replays it.
	Indexed bool `json:"-"`
}

// An Excerpt is a marked source line with the line before it.
type Excerpt struct {
	// File is absolute or relative to the working directory.
	File     string `json:"file"`
	Line     int    `json:"line"`
	Function string `json:"function,omitempty"`
	// Lines ends with the marked line. It is empty if the file does not hold the code that ran.
	Lines []SourceLine `json:"lines,omitempty"`
}

// A SourceLine is one line of a file, without its line break.
type SourceLine struct {
	Number int    `json:"number"`
	Text   string `json:"text"`
}

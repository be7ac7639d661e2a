package wire

import "time"

// A JournalEntry is a later line of the file EnvSettings, as JSON. Unlike a GuestEvent, an entry does not change which
// goroutine runs next, and it survives a crash in the same instant. Exactly one of the fields after At is set.
type JournalEntry struct {
	// Test is the test that the entry is about, and At the time since the start of the run.
	Test Test
	At   time.Duration

	// Detector has no Test if none was running.
	Detector *DetectorOutput `json:",omitempty"`
	// LastFailure is a crash or a hang, with which the binary ends.
	LastFailure *FailedAssertion `json:",omitempty"`
	// Stall is written when a stall begins, and again when it gets its Overtaker.
	Stall   *AppliedStall `json:",omitempty"`
	Summary *SyncSummary  `json:",omitempty"`
	// Clock is written when a fault of the clock first has an effect, and again whenever it gets one of its readings.
	Clock *AppliedClockFault `json:",omitempty"`
	// LateStart is written when a listener is first held within its test, and again when it gets its name.
	LateStart *AppliedStart `json:",omitempty"`
	// MapLoop has no Test. It is written once for each loop, if FixedMapOrder.All is set.
	MapLoop *MapLoop `json:",omitempty"`
	// Plan and Shortcut have no Test. A Shortcut is written when the run first takes it.
	Plan     *PlanPart `json:",omitempty"`
	Shortcut Shortcut  `json:",omitempty"`
	// IsolatedUse is a StartedProgram or a PrivateChange, and needs SearchSettings.IsIsolated. It is written for the first of
	// them in each test, and has no Test if none was running.
	IsolatedUse *Remark `json:",omitempty"`
	// Variable has no Test. It names a variable of the environment at its first read.
	Variable string `json:",omitempty"`
	// SetVariable has no Test. It is NAME=value for a variable that the suite sets, for itself or for a program. The text is
	// quoted as in Go, because a string of JSON cannot hold binary data.
	SetVariable string `json:",omitempty"`
	// ListsVariables has no Test. It is written when the suite first takes all its variables, as it does to start a program.
	ListsVariables bool `json:",omitempty"`
	// HasTimedWork is written at the end of a test that has timed heavy work, if the run has WatchesComputing.
	HasTimedWork bool `json:",omitempty"`
	// HasMissedTimer is written at the end of a test, if the run has ChargesComputing and still could not call the function of
	// a timer in time, because the test's work has called no hook.
	HasMissedTimer bool `json:",omitempty"`
	// MayUseDate is written at the end of a test, if the run has WatchesComputing and the user's code has asked for an hour or a
	// day by then. In a run that has no cluster and has been cheap so far, any reading of the clock suffices.
	MayUseDate bool `json:",omitempty"`
	// Refusal says why the binary cannot be simulated. It is then the only entry.
	Refusal string `json:",omitempty"`
}

package execute

import "github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"

// A run that has shown what it was made for normally ends at once. If the run uses the user's files, that would leave its
// effects behind, such as a file that the test restores or a container that AfterSuite removes. Such a run therefore goes on
// to its end without faults, and its result is that of the early end.

// hasEnough reports whether the tests that the run was made for have ended.
func (d *driver) hasEnough() bool {
	isControlOver := d.Control != nil && len(d.progress.awaited) == 0
	return isControlOver || d.recorder.IsDone() || d.probe.isOver()
}

// isCleaningUp reports whether the run goes on only for the suite's clean-up.
func (d *driver) isCleaningUp() bool { return d.earlyResult != nil }

// endEarly ends the run, or else only its recording.
func (d *driver) endEarly() {
	if d.done || !d.confined.usesHost {
		d.done = true
		return
	}
	d.earlyResult = d.result()
	d.journalEnd = d.journal.size()
	for _, e := range d.environments {
		e.StopRecording()
	}
}

// handleInCleanUp is handle for a run whose tests no longer count.
func (d *driver) handleInCleanUp(e *wire.GuestEvent) error {
	if e.Progress != nil {
		d.lastChange = d.outer.Elapsed()
	}
	if e.Server == nil {
		return nil
	}
	known := len(d.environments)
	err := d.changeServer(e.Server)
	if len(d.environments) > known {
		d.environments[known].StopRecording()
	}
	return err
}

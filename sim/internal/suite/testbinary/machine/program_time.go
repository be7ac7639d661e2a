package machine

import "time"

var (
	// programTime adds up the programs that have ended, up to the programState.elapsed of programTimeUntil.
	programTime, programTimeUntil time.Duration
	// countsQuickPrograms reports that programTime includes the programs that were not slow.
	countsQuickPrograms bool
	// timeWithPrograms is the latest programState.elapsed.
	timeWithPrograms time.Duration
)

// ProgramTime returns the real time that the suite's slow programs have taken so far. Like computing, a program may take no virtual
// time although a test measures it.
func ProgramTime() time.Duration { return programTime }

// CountQuickPrograms makes ProgramTime include quick programs too, for a run that need not be repeatable.
func CountQuickPrograms() { countsQuickPrograms = true }

// TimeWithPrograms returns the real time during which any program of the suite has run so far, be it quick or a server.
func TimeWithPrograms() time.Duration { return timeWithPrograms }

// countProgramTime takes a process that has ended. It leaves out a server that the suite has stopped, because no test measures
// that, and counts programs that have run side by side only once.
func countProgramTime(p *process, now time.Duration) {
	wasStopped := p.undisturbedSince != p.began
	isTooQuick := now-p.began < patience && !countsQuickPrograms
	if p.isOrphan || wasStopped || isTooQuick {
		return
	}
	programTime += now - max(p.began, programTimeUntil)
	programTimeUntil = now
}

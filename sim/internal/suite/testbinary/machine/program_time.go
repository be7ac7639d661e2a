package machine

import "time"

// programTime is the result of ProgramTime, and programTimeUntil the programState.elapsed up to which it has been counted.
var programTime, programTimeUntil time.Duration

// ProgramTime returns the real time that the suite's slow programs have taken so far. Like computing, a program may take no virtual
// time although a test measures it.
func ProgramTime() time.Duration { return programTime }

// countProgramTime takes a process that has ended. It leaves out a server that the suite has stopped, because no test measures
// that, and counts programs that have run side by side only once.
func countProgramTime(p *process, now time.Duration) {
	wasStopped := p.undisturbedSince != p.began
	if p.isOrphan || wasStopped || now-p.began < patience {
		return
	}
	programTime += now - max(p.began, programTimeUntil)
	programTimeUntil = now
}

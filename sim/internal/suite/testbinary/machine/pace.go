package machine

import (
	"maps"
	"time"
	"unsafe"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

// A program that has run for this long is slow. The timers that are due then fire, so the run may differ from the last one.
const (
	patienceOfPlainRun = 100 * time.Millisecond
	// patienceOfSearch is longer, because a search must repeat its runs exactly, on a machine that it keeps busy.
	patienceOfSearch = time.Second
)

// patience is one of the two constants above.
var patience = patienceOfPlainRun

// BePatientWithPrograms gives a run the patienceOfSearch.
func BePatientWithPrograms() { patience = patienceOfSearch }

const (
	// quickProgramsPerWait is for how many times the patience a series of quick programs may delay a library's WakingTimer.
	quickProgramsPerWait = 5
	// A jump of the clock shortens the timers that are not due yet. It may take one part in negligibleShare of their time.
	negligibleShare = 10
)

// A pace decides how far the suite's clock advances while programs run.
//
// The clock stands still until a timer is due, which is when the programs have run for as long as that timer had left. A suite
// without such a timer therefore has the same virtual times in each run, however long its programs take. The deadline of a
// context then fires at once, and so does a timer or a sleep of the user's own code, because a verdict may depend on it. The timer
// of a library, such as that of Gomega's polls, also waits until a program is slow, so that a quick call of git changes nothing.
//
// The clock may thus lag behind real time. It never makes up for that at the cost of a newer timer, which would fire too early.
type pace struct {
	// timers has the addresses of the IDs as its keys. A pointer would take a stable ID from the goroutine that resets the timer,
	// and so change the order of the suite's own maps.
	timers map[uintptr]realTimer
	// isOwn reports whether a timer belongs to the user's own code.
	isOwn func(bubble.PendingTimer) bool
	// isFollowing reports that the suite has set a timer while a program was slow. More timers may come, and each would keep the
	// clock from catching up, so the clock follows real time from then on.
	isFollowing bool
	// wasSlow is programState.isSlow at the last step.
	wasSlow bool
}

// A realTimer places a timer of the suite in real time.
type realTimer struct {
	// id keeps the timer's address from being used again.
	id *int64
	// at is bubble.PendingTimer.At.
	at time.Duration
	// firstSeen, lastSeen and due are values of programState.elapsed.
	firstSeen, lastSeen, due time.Duration
	// isOwn reports that the timer belongs to the user's own code.
	isOwn bool
}

// A programState is what a pace needs to know of the programs.
type programState struct {
	// elapsed is the real time during which any program has run.
	elapsed time.Duration
	// isSlow reports that a running program has exceeded the patience.
	isSlow bool
	// isTalking reports that a program and the suite have used the network between them.
	isTalking bool
}

// forget must be called when the suite resets a timer. While the clock stands still, the timer would seem unchanged.
func (p *pace) forget(id *int64) { delete(p.timers, addressOf(id)) }

func addressOf(id *int64) uintptr { return uintptr(unsafe.Pointer(id)) }

// step implements bubble.Pacer.Step.
func (p *pace) step(s programState, timers []bubble.PendingTimer) time.Duration {
	p.observe(s, timers)
	var wanted time.Duration
	if p.isFollowing || s.isTalking {
		wanted = patched.TimerResolution
	}
	for _, t := range timers {
		if p.mayFire(s, t) {
			wanted = max(wanted, t.Left)
		}
	}
	step := wanted
	for _, t := range timers {
		if t.Left/negligibleShare >= wanted {
			continue
		}
		realLeft := max(p.timers[addressOf(t.ID)].due-s.elapsed, 0)
		passed := t.Left
		if realLeft > 0 {
			passed = (t.Left - realLeft).Truncate(patched.TimerResolution)
		}
		step = min(step, t.Left, max(passed, patched.TimerResolution)) // that much real time passes before each step
	}
	return step
}

// observe updates the real times of the timers.
func (p *pace) observe(s programState, timers []bubble.PendingTimer) {
	p.isFollowing = p.isFollowing && s.isSlow
	for _, t := range timers {
		placed, isKnown := p.timers[addressOf(t.ID)]
		switch {
		case isKnown && t.Kind == bubble.TickingTimer:
			placed.due += t.At - placed.at
		case !isKnown || placed.at != t.At:
			placed = realTimer{id: t.ID, firstSeen: s.elapsed, due: s.elapsed + t.Left, isOwn: p.isOwn(t)}
			p.isFollowing = p.wasSlow && s.isSlow // on a busy machine, the first step may be late
		}
		placed.at = t.At
		placed.lastSeen = s.elapsed
		placed.due = min(placed.due, s.elapsed+t.Left) // between two programs, the clock advances freely
		p.timers[addressOf(t.ID)] = placed
	}
	p.wasSlow = s.isSlow
	maps.DeleteFunc(p.timers, func(_ uintptr, placed realTimer) bool { return placed.lastSeen != s.elapsed })
}

// mayFire reports whether the clock should advance for a timer.
func (p *pace) mayFire(s programState, t bubble.PendingTimer) bool {
	placed := p.timers[addressOf(t.ID)]
	switch {
	case s.elapsed < placed.due:
		return false
	case s.isSlow, s.isTalking, t.Kind == bubble.CallingTimer:
		return true
	case placed.isOwn && patience == patienceOfPlainRun:
		return true
	case placed.isOwn:
		heldOwnTimers++
	}
	return t.Kind == bubble.WakingTimer && s.elapsed-placed.firstSeen >= quickProgramsPerWait*patience
}

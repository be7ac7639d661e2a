package check

import (
	"fmt"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// A State says what has happened to a work queue key, such as whether it is queued or waits for a
// retry.
type State string

// The states of a key. They appear in JSON reports and in the IDs of causes, and must not change.
const (
	KeyDropped State = "dropped" // not in the queue; only a new event enqueues it again
	KeyWaits   State = "waits"   // waiting for a retry or a delayed requeue
	KeyQueued  State = "queued"
	KeyInWork  State = "in work"
	KeyLost    State = "lost" // the key's process stopped, which discarded its queue
)

// State returns the state of the key, or "" if the trace does not show one.
func (k *Key) State() State {
	last := k.last()
	switch {
	case last != nil && last.Running:
		return KeyInWork
	case k.lost.known:
		return KeyLost
	case k.queued.known:
		return KeyQueued
	case k.retry.limited && last == nil:
		return "" // the key belongs to a simulated cluster component, whose queue records only failures
	case k.retry.known:
		return KeyWaits
	case last != nil:
		return KeyDropped
	}
	return ""
}

// AwaitsRetry reports whether a reconcile of the key is running or due, other than a periodic one. converged is the same key
// at the end of a run that has converged, or nil: a requeue that is due there too is periodic, and no retry.
func (k *Key) AwaitsRetry(converged *Key) bool {
	switch k.State() {
	case KeyQueued, KeyInWork:
		return true
	case KeyWaits:
		if converged == nil || !converged.retry.known {
			return true
		}
		return k.retry.limited || k.retry.delay() < converged.retry.delay()/2 // a period may have jitter
	case "": // the queue of a simulated cluster component records only failures
		return k.retry.due > k.until
	}
	return false
}

func (d delayedAdd) delay() time.Duration { return d.due - d.added }

// Fate describes the state of the key in a sentence, without saying whether that state is a mistake. It returns "" if the key
// has no state.
func (k *Key) Fate() string {
	switch k.State() {
	case KeyInWork:
		return fmt.Sprintf("%s has been reconciling since %s (attempt %d)", k.Name, FormatTime(k.last().Start), len(k.Attempts))
	case KeyLost:
		if k.wasPending {
			return fmt.Sprintf("%s was pending when the process stopped at %s", k.Name, FormatTime(k.lost.at))
		}
		return fmt.Sprintf("%s finished at %s, and has not been enqueued since the process stopped at %s", k.Name, FormatTime(k.Last()), FormatTime(k.lost.at))
	case KeyQueued:
		return fmt.Sprintf("%s has been queued since %s", k.Name, FormatTime(k.queued.at))
	case KeyWaits:
		return k.Name + " " + k.retry.String()
	case KeyDropped:
		return k.Name + " is idle: " + k.lastAttempt()
	}
	return ""
}

// lastAttempt describes the last attempt of an idle key.
func (k *Key) lastAttempt() string {
	return fmt.Sprintf("attempt %d, from %s to %s, did not requeue it", len(k.Attempts), FormatTime(k.last().Start), FormatTime(k.last().End))
}

// String does not say that an attempt has failed, because a successful one may ask for a back-off too.
func (d delayedAdd) String() string {
	who, delay := "it was enqueued", "delay"
	if d.attempt > 0 {
		who = fmt.Sprintf("attempt %d requeued it", d.attempt)
	}
	if d.limited {
		delay = "back-off"
	}
	return fmt.Sprintf("is due at %s: %s at %s with a %s of %s", FormatTime(d.due), who, FormatTime(d.added), delay, FormatTime(d.delay()))
}

func (k *Key) id() [3]string { return [3]string{k.Process, k.Queue, k.Name} }

// sent reports whether a request or note comes from a reconcile of the key. A run in real time names no workers, so there
// the whole process counts.
func (k *Key) sent(process, worker string) bool { return process == k.Process && worker == k.worker }

// requests returns the requests and calls of an attempt.
func (k *Key) requests(a *Attempt) (all []*engine.Step) {
	for i := a.FirstStep; i < a.LastStep; i++ {
		if s := &k.trace.Steps[i]; k.sent(s.Point.Process, s.Worker) && (isRequest(s.Point.Verb) || s.Point.Verb == engine.VerbCall) {
			all = append(all, s)
		}
	}
	return all
}

// Logs returns the log lines of the process during the last attempt, or nil if that is still
// running.
func (k *Key) Logs() []engine.Note {
	a := k.last()
	if a == nil || a.Running {
		return nil
	}
	var logs []engine.Note
	for _, n := range k.trace.Notes[k.firstLog(a) : a.LastNote+1] {
		if n.Process == k.Process && n.Source == protocol.SourceLog {
			n.Text = oneLine(n.Text)
			logs = append(logs, n)
		}
	}
	return logs
}

// firstLog returns the index of the first entry of Trace.Notes that can be a log line of the
// attempt. Between two steps, the trace lists a process's log lines before its queue operations. An
// attempt that spans no step therefore has its log lines before its own Get operation.
func (k *Key) firstLog(a *Attempt) int {
	first, notes := a.FirstNote, k.trace.Notes
	for a.FirstStep == a.LastStep && first > 0 && notes[first-1].After == a.FirstStep && notes[first-1].At == a.Start {
		first--
	}
	return first
}

// Said returns all log lines of the process that mention the key.
func (k *Key) Said() []string {
	var lines []string
	for i := range k.trace.Notes {
		n := &k.trace.Notes[i]
		if n.At <= k.until && n.Process == k.Process && n.Source == protocol.SourceLog && n.Key == k.Name {
			lines = append(lines, oneLine(n.Text))
		}
	}
	return lines
}

// Last returns when the last attempt ended, or when it started if it is still running.
func (k *Key) Last() time.Duration {
	switch last := k.last(); {
	case last == nil:
		return 0
	case last.Running:
		return last.Start
	default:
		return last.End
	}
}

// gone reports whether the key was processed and only a new event would enqueue it again.
func (k *Key) gone() bool {
	state := k.State()
	return len(k.Attempts) > 0 && (state == KeyDropped || state == KeyLost)
}

// Missed returns the watch events that the process received after the last attempt of a dropped or
// lost key and that enqueued nothing. They are step indexes, grouped by object.
func (k *Key) Missed() [][]int {
	if !k.gone() {
		return nil
	}
	enqueued := k.enqueuing()
	var all [][]int
	byObject := map[engine.Ref]int{}
	for i := k.last().LastStep; i < len(k.trace.Steps) && k.trace.Steps[i].At <= k.until; i++ {
		p := &k.trace.Steps[i].Point
		if p.Process != k.Process || p.Verb != engine.VerbDeliver || p.Detail == engine.Bookmark || enqueued[i+1] {
			continue
		}
		ref := engine.Ref{Kind: p.Kind, Name: p.Object}
		at, known := byObject[ref]
		if !known {
			at = len(all)
			byObject[ref], all = at, append(all, nil)
		}
		all[at] = append(all[at], i)
	}
	return all
}

// enqueuing returns the numbers of the steps after which the process enqueued a key. Of a main function, only the key's own
// queue counts, because some other controller of a whole program reacts to nearly every event.
func (k *Key) enqueuing() map[int]bool {
	steps := map[int]bool{}
	for i := range k.trace.Notes {
		n := &k.trace.Notes[i]
		if n.Process != k.Process || k.ofMain && n.Source != k.Queue {
			continue
		}
		if enqueues(n) {
			steps[n.After] = true
		}
	}
	return steps
}

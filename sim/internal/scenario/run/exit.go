package run

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// An Exit describes a process that panicked, or that exited on its own and did not recover.
type Exit struct {
	// Process is the name of the process. A panic that could have come from several processes names them
	// all: "a or b".
	Process string
	// Panicked is true if the process failed the no-panic check: it panicked or ended its operating system
	// process. It is false if it failed no-exit by returning.
	Panicked bool
	// At is the time of the panic, or of the first of the consecutive exits.
	At time.Duration
	// Reason is the error that the process returned, or the whole text of the panic.
	Reason string
	// Value and Stack are the panic value and the goroutine dump. They are empty after os.Exit.
	Value, Stack string
	// Count is the number of consecutive exits, and Last is the time of the last one.
	Count int
	Last  time.Duration
	// LastWords is the last line that the process logged before its first exit, or "".
	LastWords string
}

// CrashLoopExits is the number of consecutive exits that counts as a crash loop.
const CrashLoopExits = 3

// Summary returns the first line of the failed check's message.
func (e Exit) Summary() string {
	line, _, _ := strings.Cut(e.message(), "\n")
	return line
}

// message returns the failed check's message. Its first line is hashed into the IDs of findings,
// and must not change.
func (e Exit) message() string {
	if e.Panicked {
		return fmt.Sprintf("%s panicked: %s", e.Process, e.Reason)
	}
	text := fmt.Sprintf("%s ended by itself at %v: %s", e.Process, e.At, cmp.Or(e.Reason, "no error"))
	if e.Count >= CrashLoopExits {
		text += fmt.Sprintf("\nit exited again after every restart: %d more times, the last at %v", e.Count-1, e.Last)
	}
	if e.LastWords != "" {
		text += "\nits last log line: " + e.LastWords
	}
	return text
}

// ExitMessages joins the messages of either the panics or the other exits.
func ExitMessages(exits []Exit, panicked bool) string {
	var messages []string
	for _, e := range exits {
		if e.Panicked == panicked {
			messages = append(messages, e.message())
		}
	}
	return strings.Join(messages, "\n")
}

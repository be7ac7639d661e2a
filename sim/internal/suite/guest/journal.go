package guest

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

//go:linkname timerTime runtime.vmreplayTimerTime
var timerTime func() int64

// A journal writes to the file wire.EnvSettings. It makes plain system calls, which never pass the turn on.
type journal struct {
	descriptor int
	// start is the timerTime at which the run has started.
	start int64
}

// readSettings reads the beginning of a new journal.
func readSettings(path string) (s wire.BinarySettings, _ error) {
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

// openJournal must be called outside the bubble.
func openJournal(path string) (*journal, error) {
	descriptor, err := syscall.Open(path, syscall.O_WRONLY|syscall.O_APPEND|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot open %s: %w", path, err)
	}
	// The first encoding fills the caches of package json, whose locks a goroutine must not need in the middle of a run.
	_, err = json.Marshal(wire.JournalEntry{})
	return &journal{descriptor: descriptor}, err
}

// elapsed returns the time since the start of the run, as package suite counts it.
func (j *journal) elapsed() time.Duration { return time.Duration(timerTime() - j.start) }

// write sets the time of an entry, and appends the entry.
func (j *journal) write(e wire.JournalEntry) {
	e.At = j.elapsed()
	j.append(e)
}

// append may be called before the run has started.
func (j *journal) append(e wire.JournalEntry) {
	text, _ := json.Marshal(e)                             // plain values always encode
	_, _ = syscall.Write(j.descriptor, append(text, '\n')) // the reader reports an entry that is cut off
}

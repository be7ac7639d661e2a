// Package journal holds the ways in which a hook reports to the host: the journal file, remarks, and the shortcuts taken.
package journal

import (
	"encoding/json"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// A JournalFile writes to the file wire.EnvSettings. It makes plain system calls, which never pass the turn on.
type JournalFile struct {
	descriptor int
	// Start is the TimerTime at which the run has started.
	Start int64
}

// ReadSettings reads the beginning of a new journal.
func ReadSettings(path string) (s wire.BinarySettings, _ error) {
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

// Open must be called outside the bubble.
func Open(path string) (*JournalFile, error) {
	descriptor, err := syscall.Open(path, syscall.O_WRONLY|syscall.O_APPEND|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("cannot open %s: %w", path, err)
	}
	// The first encoding fills the caches of package json, whose locks a goroutine must not need in the middle of a run.
	_, err = json.Marshal(wire.JournalEntry{})
	return &JournalFile{descriptor: descriptor}, err
}

// Elapsed returns the time since the start of the run, as package suite counts it.
func (j *JournalFile) Elapsed() time.Duration { return time.Duration(patched.TimerTime() - j.Start) }

// Write sets the time of an entry, and appends the entry.
func (j *JournalFile) Write(e wire.JournalEntry) {
	e.At = j.Elapsed()
	j.Append(e)
}

// Append may be called before the run has started.
func (j *JournalFile) Append(e wire.JournalEntry) {
	text, _ := json.Marshal(e)                             // plain values always encode
	_, _ = syscall.Write(j.descriptor, append(text, '\n')) // the reader reports an entry that is cut off
}

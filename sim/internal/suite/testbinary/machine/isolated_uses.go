package machine

import (
	"path/filepath"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/testscope"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// isolatedUses records which tests do something whose outcome may be another one in an isolated run than in the plain run.
// It uses the journal, because a remark could change which goroutine runs next.
type isolatedUses struct {
	scopes  *testscope.TestScopes
	journal *journal.JournalFile
	// began is the real time at the start of the run, as fileClockNow returns it.
	began int64
	// hasSetUpEntry is StartedTest.HasIsolatedUse for what runs outside the tests.
	hasSetUpEntry bool
}

// InstallIsolatedUses must follow Install.
func InstallIsolatedUses(tests *testscope.TestScopes, entries *journal.JournalFile) {
	u := &isolatedUses{scopes: tests, journal: entries, began: fileClockNow()}
	nextStart := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		u.record(wire.StartedProgram, filepath.Base(path))
		return nextStart(path, args, attr, start)
	}
	nextChange := changeHook
	changeHook = func(change int, name string) func() {
		before := u.stateOf(name)
		done := nextChange(change, name)
		return func() {
			done()
			if mayDifferOnHost(change, before, u.stateOf(name)) {
				u.record(wire.PrivateChange, filepath.Base(name))
			}
		}
	}
}

// A pathState says what is at a path.
type pathState int

const (
	noFile pathState = iota
	// ownFile is a device, or a file that the run has made or changed.
	ownFile
	usersFolder
	usersFile
)

func (u *isolatedUses) stateOf(name string) pathState {
	var info syscall.Stat_t
	if syscall.Lstat(name, &info) != nil {
		return noFile
	}
	switch kind := info.Mode & syscall.S_IFMT; {
	case changeTime(&info) >= u.began, kind == syscall.S_IFCHR:
		return ownFile
	case kind == syscall.S_IFDIR:
		return usersFolder
	}
	return usersFile
}

// mayDifferOnHost reports whether a change has failed, or has needed a copy of one of the user's files. A copy lacks the hard
// links and may lack the owner, and the kernel refuses some renames among copies.
func mayDifferOnHost(change int, before, after pathState) bool {
	if change == changeRemove {
		return before == usersFile || before == usersFolder || after != noFile
	}
	return before == usersFile || before == noFile && after == noFile
}

func (u *isolatedUses) record(kind wire.RemarkKind, subject string) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	patched.Unnested(func() {
		if patched.Goroutine() == 0 {
			return
		}
		entry := wire.JournalEntry{IsolatedUse: &wire.Remark{Kind: kind, Subject: subject}}
		hasEntry := &u.hasSetUpEntry
		if test := u.scopes.Current(); test != nil {
			entry.Test = test.Test
			hasEntry = &test.HasIsolatedUse
		}
		if !*hasEntry {
			*hasEntry = true
			u.journal.Write(entry)
		}
	})
}

package machine

import (
	"slices"
	"strconv"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname setenvHook syscall.vmreplaySetenv
var setenvHook func(name, value string)

//go:linkname environHook syscall.vmreplayEnviron
var environHook func()

// A variableLog tells the host which variables the suite uses, so that the host can mask their values. Like an InputLog, it
// has no map, and locks for the callers from outside the bubble.
type variableLog struct {
	entries *journal.JournalFile

	lock sync.Mutex
	// read holds names, and set holds NAME=value. Both are sorted.
	read, set []string
	hasListed bool
}

// ReportVariables writes the variables that the suite reads, sets and gives to programs into the journal.
func ReportVariables(entries *journal.JournalFile) {
	l := &variableLog{entries: entries}
	getenvHook = func(name string) { l.add(&l.read, name, wire.JournalEntry{Variable: name}) }
	setenvHook = func(name, value string) { l.addSet(name + "=" + value) }
	environHook = l.addListing
	next := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		if attr != nil {
			patched.AsSimulator(func() { l.addOfProgram(attr.Env) })
		}
		return next(path, args, attr, start)
	}
}

func (l *variableLog) addOfProgram(env []string) {
	own := syscall.Environ()
	for _, variable := range env {
		if !slices.Contains(own, variable) {
			l.addSet(variable)
		}
	}
}

func (l *variableLog) addSet(variable string) {
	l.add(&l.set, variable, wire.JournalEntry{SetVariable: strconv.Quote(variable)})
}

// add writes an entry, unless a list has its key.
func (l *variableLog) add(list *[]string, key string, e wire.JournalEntry) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	l.lock.Lock()
	defer l.lock.Unlock()
	at, isWritten := slices.BinarySearch(*list, key)
	if isWritten {
		return
	}
	if len(*list) < maxRememberedInputs {
		*list = slices.Insert(*list, at, key)
	}
	l.entries.Append(e)
}

func (l *variableLog) addListing() {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	l.lock.Lock()
	defer l.lock.Unlock()
	if !l.hasListed {
		l.hasListed = true
		l.entries.Append(wire.JournalEntry{ListsVariables: true})
	}
}

package machine

import (
	"slices"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// ReportVariables implements wire.SearchSettings.ReportsVariables. Like an InputLog, it has no map, and locks for the callers
// from outside the bubble.
func ReportVariables(entries *journal.JournalFile) {
	var lock sync.Mutex
	var reported []string
	getenvHook = func(name string) {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		lock.Lock()
		defer lock.Unlock()
		if !slices.Contains(reported, name) {
			reported = append(reported, name)
			entries.Append(wire.JournalEntry{Variable: name})
		}
	}
}

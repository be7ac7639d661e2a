package host

import (
	"crypto/rand"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/leftovers"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// newTempLog returns a value for suite.Invocation.TempLog. The file ends with the session.
func newTempLog(s *session.TestSession) string { return s.Path("temp-" + rand.Text()) }

// addTempInputs tells the cache what the log of a run's inputs cannot: which of the files in TMPDIR are the run's own.
func addTempInputs(inputLog string, left leftovers.TempLeftovers) {
	entries := ""
	for _, path := range left.UniqueEntries() {
		entries += string(wire.OwnFolder) + path + wire.InputEnd
	}
	if left.HasMadeLink { // the link may be gone, so nobody can tell which file the run has read through it
		entries += string(wire.Unrepeatable) + "it has made a link in TMPDIR" + wire.InputEnd
	}
	log, err := os.OpenFile(inputLog, os.O_WRONLY|os.O_APPEND, 0)
	if err == nil {
		defer log.Close()
		_, err = log.WriteString(entries)
	}
	if err != nil {
		os.Remove(inputLog) // without a log, the result is not cached
	}
}

package testbinary

import (
	"encoding/json"
	"os"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

//go:linkname detectsRaces runtime.vmreplayDetectsRaces
var detectsRaces bool

// onRace is called after a report, on the goroutine of the later access. While it is set, package testing ignores reports.
//
//go:linkname onRace runtime.vmreplayOnRace
var onRace func()

// libraryInitialized orders the suite after the initialization of the standard library. The go statements between the two are
// the simulator's, and order nothing.
var libraryInitialized int64

// installDetector prepares a binary that was built with -race.
func installDetector(h *host, s wire.DetectorSettings) {
	// The detector has read its options. A program that the suite starts gets the user's.
	os.Unsetenv(wire.EnvDetector)
	if s.UserOptions != "" {
		os.Setenv(wire.EnvDetector, s.UserOptions)
	}
	if !detectsRaces {
		return
	}
	installPools()
	// Later, these encoders would be built from cached ones of the suite, without a visible order.
	_, _ = json.Marshal([]any{wire.GuestEvent{}, wire.Origin{}})
	if s.Log != "" {
		log := &detectorLog{host: h, path: s.LogOf(os.Getpid())}
		onRace = log.forward
	}
}

// A detectorLog is the file to which the race detector appends its reports.
type detectorLog struct {
	host   *host
	path   string
	offset int64
}

// forward copies the new reports to standard error and to the journal. Like the journal, it never passes the turn on.
func (l *detectorLog) forward() {
	text := l.readNew()
	if len(text) == 0 {
		return
	}
	_, _ = syscall.Write(syscall.Stderr, text) // the journal has the report too
	entry := wire.JournalEntry{Detector: &wire.DetectorOutput{Text: string(text), End: l.offset}}
	if test := l.host.scopes.Current(); test != nil {
		entry.Test = test.Test
	}
	l.host.journal.Write(entry)
}

// readNew ignores errors, because package suite reads the rest of the file after the run.
func (l *detectorLog) readNew() (text []byte) {
	descriptor, err := syscall.Open(l.path, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(descriptor)
	buffer := make([]byte, 16<<10)
	for {
		n, _ := syscall.Pread(descriptor, buffer, l.offset)
		if n <= 0 {
			return text
		}
		text = append(text, buffer[:n]...)
		l.offset += int64(n)
	}
}

// remarkRaces tells the host of a plain run that the detector has made reports since the last call.
func (h *host) remarkRaces() {
	count := raceReports()
	if onRace == nil && count > h.remarkedRaces {
		h.remarkedRaces = count
		h.Remark(wire.DetectorReport, "")
	}
}

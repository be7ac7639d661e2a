// Package machine handles what a suite uses of the real machine: programs, pipes, files and their times, random numbers,
// and real time.
package machine

import (
	"os"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/journal"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// changeHook is called before an attempt to change a file, and its result after that attempt.
//
//go:linkname changeHook os.vmreplayChange
var changeHook func(change int, name string) (done func())

// The values of changeHook's first argument.
const (
	changeCreate   = iota // create the file if it is missing, or open it for writing
	changeTruncate        // the same, and set the size
	changeEntry           // remove or replace a name, unless it is that of a folder with entries
	changeRemove          // remove a name, with all that is below it
	changeTimes           // set the times
)

// A machine holds what the hooks know about the real machine, whose clock, files and programs are outside the simulation.
type machine struct {
	// began is the real time at the start of the run, as fileClockNow returns it.
	began int64
	// started counts the programs that the suite has started, and running those that it has not waited for.
	started, running int
	// lastProgram is the time of the suite's clock at which the last wait for a program has ended.
	lastProgram int64
}

// Install must follow InstallPrograms.
func Install(h journal.Remarker, s wire.MachineSettings, temp *TempDirs) {
	m := &machine{began: fileClockNow()}
	m.watchPrograms()
	times := installFileTimes(m)
	added := openTempLog(s.TempLog, temp)
	guard := installSecrets(s, added)
	changeHook = func(change int, name string) func() {
		if !patched.IsOfSuite() {
			return func() {}
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		guard.beforeChange(change, name)
		log := added.observe(change, name)
		stamp := times.observe(change, name)
		return func() {
			log()
			stamp()
		}
	}
	installPipeDeadlines(m)
	installCertificateDates(h, m, s.StartsToday)
	installLacks(h)
}

func (m *machine) watchPrograms() {
	nextStart := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		pid, err := nextStart(path, args, attr, start)
		if err == nil {
			patched.AsSimulator(func() {
				m.started++
				m.running++
			})
		}
		return pid, err
	}
	nextWait := waitHook
	waitHook = func(pid int, wait func() (*os.ProcessState, error)) (*os.ProcessState, error) {
		defer patched.AsSimulator(func() {
			m.running--
			m.lastProgram = patched.SuiteNow()
		})
		return nextWait(pid, wait)
	}
}

// realNow returns the time of the machine's clock in nanoseconds since 1970.
func realNow() int64 {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now) // fails only for a bad pointer
	return now.Nano()
}

// fileClockNow returns the earliest time that the kernel may give to a file that is changed from now on. Its clock for files
// advances in ticks.
func fileClockNow() int64 { return realNow() - int64(10*time.Millisecond) }

package machine

import (
	"path/filepath"
	"strings"
	"syscall"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
)

//go:linkname writtenHook os.vmreplayWritten
var writtenHook func(fd int)

//go:linkname modTimeHook os.vmreplayModTime
var modTimeHook func(info syscall.Stat_t) time.Time

// A fileID is the same for all names of a file.
type fileID struct{ device, inode uint64 }

func idOf(info *syscall.Stat_t) fileID {
	return fileID{device: uint64(info.Dev), inode: info.Ino} //nolint:unconvert // the type differs on macOS
}

// A fileStamp holds the modification time of a file by the kernel's clock, and the one that the suite sees for it.
type fileStamp struct{ real, shown int64 }

// fileStamps is made outside the bubble, where the seed of a map changes no run.
var fileStamps = make(map[fileID]fileStamp, 64)

// fileTimes shows the suite the modification times of files by its own clock. The files keep their real times, on which
// programs such as make rely.
type fileTimes struct {
	*machine
	// start is the time of the suite's clock at the start of the run.
	start int64
}

func installFileTimes(m *machine) *fileTimes {
	t := &fileTimes{machine: m, start: time.Unix(0, patched.SuiteNow()).Truncate(time.Second).UnixNano()}
	writtenHook = func(fd int) {
		if fd == fdFromHost || fd == fdToHost || !patched.IsOfSuite() {
			return
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		var info syscall.Stat_t
		if syscall.Fstat(fd, &info) == nil {
			t.stamp(&info)
		}
	}
	modTimeHook = func(info syscall.Stat_t) time.Time {
		if !patched.IsOfSuite() {
			return time.Unix(0, modificationTime(&info))
		}
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		return time.Unix(0, t.shown(&info))
	}
	return t
}

// stamp records that a file has been modified now, unless the attempt has failed.
func (t *fileTimes) stamp(info *syscall.Stat_t) {
	if modified := modificationTime(info); modified >= t.began {
		fileStamps[idOf(info)] = fileStamp{real: modified, shown: patched.SuiteNow()}
	}
}

// observe implements changeHook.
func (t *fileTimes) observe(change int, name string) (done func()) {
	stat := syscall.Lstat
	if change == changeTruncate || change == changeTimes {
		stat = syscall.Stat
	}
	var before syscall.Stat_t
	existed := stat(name, &before) == nil
	return func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		var after, folder syscall.Stat_t
		exists := stat(name, &after) == nil
		isNew := exists && !existed
		switch {
		case !exists:
		case change == changeTimes && modificationTime(&after) != modificationTime(&before):
			chosen := modificationTime(&after)
			fileStamps[idOf(&after)] = fileStamp{real: chosen, shown: chosen}
		case change == changeTruncate, change == changeCreate && isNew:
			t.stamp(&after)
		}
		if idOf(&before) != idOf(&after) && syscall.Stat(filepath.Dir(strings.TrimRight(name, "/")), &folder) == nil {
			t.stamp(&folder)
		}
	}
}

// shown returns the modification time that the suite sees.
func (t *fileTimes) shown(info *syscall.Stat_t) int64 {
	modified := modificationTime(info)
	known, isKnown := fileStamps[idOf(info)]
	switch {
	case isKnown && known.real == modified:
		return known.shown
	case changeTime(info) < t.began:
		return beforeStart(modified, t.start)
	case modified < t.began || modified > realNow(): // a new name for an older file, or a time that a program has chosen
		return beforeStart(modified, t.start)
	}
	stamp := fileStamp{real: modified, shown: patched.SuiteNow()} // no hook has seen the change
	if t.started > 0 && t.running == 0 {
		stamp.shown = t.lastProgram
	}
	fileStamps[idOf(info)] = stamp
	return stamp.shown
}

// beforeStart returns the time that the suite sees for a file that is older than the run. The suite's clock starts up to a day
// before the real one, so a file of that day would come from the future. Such times move into the second before the start, and
// keep their order.
func beforeStart(modified, start int64) int64 {
	const window = int64(48 * time.Hour)
	from := start - int64(time.Second)
	if modified <= from || modified >= from+window {
		return modified
	}
	return from + (modified-from)/(window/int64(time.Second))
}

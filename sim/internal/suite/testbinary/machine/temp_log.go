package machine

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/agent/hostfile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// addedEntries holds the paths of the entries that the run has added to the user's temporary folder, and has not removed. The map
// is made outside the bubble, where its seed changes no run.
var addedEntries = make(map[string]bool, 64)

// A tempLog writes wire.MachineSettings.TempLog. Its methods accept nil, which stands for a run without that file.
type tempLog struct {
	descriptor int
	// prefix is the path of the user's temporary folder, without links and with a final slash.
	prefix string
}

// openTempLog returns nil after a failure too. Every change in the folder then counts as a lasting effect.
func openTempLog(path string, dirs *TempDirs) *tempLog {
	if path == "" {
		return nil
	}
	descriptor, err := syscall.Open(path, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_TRUNC|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return nil
	}
	return &tempLog{descriptor: descriptor, prefix: strings.TrimSuffix(dirs.realUsers(), "/") + "/"}
}

// entryOf returns the entry of the temporary folder in which a path lies, provided that the run has added it or is about to.
// Otherwise it returns "". The host can undo a change of such a path.
func (l *tempLog) entryOf(path string) string {
	if l == nil || !strings.HasPrefix(path, l.prefix) {
		return ""
	}
	name, _, _ := strings.Cut(path[len(l.prefix):], "/")
	entry := l.prefix + name
	if addedEntries[entry] || fileTypeOf(entry) == 0 {
		return entry
	}
	return ""
}

// isEntry reports whether a path lies directly in the temporary folder.
func (l *tempLog) isEntry(path string) bool {
	folder, _ := filepath.Split(path)
	return l != nil && folder == l.prefix
}

// fileTypeOf returns 0 for a missing file. It follows no link at the end of the path.
func fileTypeOf(path string) uint32 {
	var info syscall.Stat_t
	if syscall.Lstat(path, &info) != nil {
		return 0
	}
	return uint32(info.Mode & syscall.S_IFMT) //nolint:unconvert // the type differs on macOS
}

// observe implements changeHook.
func (l *tempLog) observe(change int, name string) (done func()) {
	if l == nil || name == "" || change == changeTimes {
		return func() {}
	}
	path := changedPath(change, name)
	entry := l.entryOf(path)
	if entry == "" {
		return func() {}
	}
	var before syscall.Stat_t
	existed := syscall.Lstat(path, &before) == nil
	return func() {
		patched.EnterSimulator()
		defer patched.LeaveSimulator()
		var after syscall.Stat_t
		exists := syscall.Lstat(path, &after) == nil
		isNew := !existed || idOf(&before) != idOf(&after) // a rename may replace a file
		switch {
		case exists && isNew:
			l.addTree(path, entry)
		case !exists && path == entry && addedEntries[entry]:
			delete(addedEntries, entry)
			l.write(wire.RemovesEntry, entry)
		}
	}
}

// addTree logs a new path, with what a rename has brought along.
func (l *tempLog) addTree(path, entry string) {
	switch {
	case path != entry:
		l.write(wire.AddsBelowEntry, path)
	case addedEntries[entry]:
	case slices.ContainsFunc(stacks.CachedCallers(), choosesUniqueName):
		l.write(wire.AddsUniqueEntry, path)
	default:
		l.write(wire.AddsEntry, path)
	}
	addedEntries[entry] = true
	switch fileTypeOf(path) {
	case syscall.S_IFLNK:
		l.write(wire.AddsLink, path)
	case syscall.S_IFDIR:
		for _, name := range hostfile.NamesIn(path) {
			l.addTree(path+"/"+name, entry)
		}
	}
}

func choosesUniqueName(f runtime.Frame) bool {
	return f.Function == "os.MkdirTemp" || f.Function == "os.CreateTemp"
}

// write makes a plain system call, which never passes the turn on.
func (l *tempLog) write(change wire.TempChange, path string) {
	_, _ = syscall.Write(l.descriptor, []byte(string(rune(change))+path+wire.InputEnd)) // the reader skips an entry that is cut off
}

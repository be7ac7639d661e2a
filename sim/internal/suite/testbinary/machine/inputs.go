package machine

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/patched"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/stacks"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// getenvHook also sees the callers of package syscall, which Go's own test log misses.
//
//go:linkname getenvHook syscall.vmreplayGetenv
var getenvHook func(name string)

// fileUseHook also sees os.Mkdir, os.Remove, os.Readlink and their like, which Go's own test log misses. It returns the path
// to use. Unlike os.vmreplayPath, it leaves os.Root as it is.
//
//go:linkname fileUseHook os.vmreplayMounted
var fileUseHook func(name string, writes bool) string

// showsTimesHook is called when a FileInfo is asked for the times of its file.
//
//go:linkname showsTimesHook os.vmreplayShowsTimes
var showsTimesHook func(info syscall.Stat_t)

// flakeHook is called for a spec that has passed only in a further attempt.
//
//go:linkname flakeHook github.com/onsi/ginkgo/v2/internal.vmreplayOnFlake
var flakeHook func()

// SetTestLogger is internal/testlog.SetLogger, which only the copy of this package in the standard library may import.
var SetTestLogger func(*InputLog)

// An InputLog lists the variables and files that the binary reads. Go's own test log begins with m.Run, and so lacks the
// CRDs that a TestMain loads.
//
// The log must not change the run. It therefore has no map, whose seed would be a random number, and makes plain system calls.
type InputLog struct {
	path       string
	descriptor int
	// tempDirs holds the temporary folder, with and without the links on its path.
	tempDirs []string

	// The lock is for callers from outside the bubble, whose reads count too.
	lock    sync.Mutex
	written []string // sorted
}

// RecordInputs starts the log, unless path is "". If the log cannot be written whole, there is no file. It must follow
// ReportVariables.
func RecordInputs(path string) {
	if path == "" {
		return
	}
	descriptor, err := syscall.Open(path, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_TRUNC|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return
	}
	l := &InputLog{path: path, descriptor: descriptor}
	l.tempDirs = []string{filepath.Clean(os.TempDir()), withoutLinks(os.TempDir())}
	l.add(wire.OwnFolder, os.TempDir())
	SetTestLogger(l)
	reportRead := getenvHook
	getenvHook = func(name string) {
		l.add(wire.ReadsVariable, name)
		reportRead(name)
	}
	fileUseHook = l.addUse
	began := fileClockNow()
	showsTimesHook = func(info syscall.Stat_t) {
		if changeTime(&info) < began {
			l.add(wire.ReadsTimes, "")
		}
	}
	flakeHook = func() { l.add(wire.Unrepeatable, "a spec is flaky") }
	next := StartHook
	StartHook = func(path string, args []string, attr *syscall.ProcAttr, start Starter) (int, error) {
		l.add(wire.Unrepeatable, "it starts a program") // the remark lacks those of synctest.Test
		return next(path, args, attr, start)
	}
}

// Getenv leaves the variable to getenvHook.
func (l *InputLog) Getenv(string) {}

// Open implements internal/testlog.Interface.
func (l *InputLog) Open(name string) {
	l.addFile(kindOfOpen(), name)
}

// kindOfOpen returns what a call of InputLog.Open lets the run learn, which depends on the function of package os that makes it.
func kindOfOpen() wire.InputKind {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	var pcs [3]uintptr
	depth := runtime.Callers(3, pcs[:]) // skips Callers, this function and Open
	for _, f := range stacks.FramesOf(pcs[:depth]) {
		switch f.Function {
		case "os.OpenRoot":
			return wire.OpensRoot
		case "os.removeAll": // opens the parent, such as the user's TMPDIR, and does not read its entries
			return wire.StatsFile
		}
	}
	return wire.OpensFile
}

// Stat implements internal/testlog.Interface.
func (l *InputLog) Stat(name string) { l.addFile(wire.StatsFile, name) }

// Chdir implements internal/testlog.Interface.
func (l *InputLog) Chdir(dir string) { l.addFile(wire.StatsFile, dir) }

// addUse implements fileUseHook. The outcome of a write depends on what is there, as that of a read does.
func (l *InputLog) addUse(name string, writes bool) string {
	switch {
	case name == "":
	case writes:
		l.addFile(wire.OpensFile, name)
	default:
		l.addFile(wire.NamesFile, name)
	}
	return name
}

func (l *InputLog) addFile(kind wire.InputKind, name string) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if !strings.HasPrefix(name, "/") {
		here, err := syscall.Getwd()
		if err != nil {
			l.add(wire.Unrepeatable, "its working directory is unknown")
			return
		}
		name = here + "/" + name // without Clean, because ".." may follow a link
	}
	l.add(kind, followTemporaryLinks(name, l.tempDirs))
}

// maxLinks ends a cycle of links, as Linux does.
const maxLinks = 40

// followTemporaryLinks returns the path to which a path in a temporary folder leads. The host cannot find that out after the
// run, because the tests have removed their links by then.
func followTemporaryLinks(name string, tempDirs []string) string {
	for range maxLinks {
		if !slices.ContainsFunc(tempDirs, func(dir string) bool { return strings.HasPrefix(name, dir+"/") }) {
			break
		}
		next, hasLink := followFirstLink(name)
		if !hasLink {
			break
		}
		name = next
	}
	return name
}

// withoutLinks follows all links on an absolute path, whose end need not exist.
func withoutLinks(name string) string {
	for range maxLinks {
		next, hasLink := followFirstLink(name)
		if !hasLink {
			break
		}
		name = next
	}
	return filepath.Clean(name)
}

// followFirstLink replaces the first link on an absolute path with its target.
func followFirstLink(name string) (_ string, hasLink bool) {
	var buffer [4096]byte
	parts := strings.Split(name, "/")
	for i := 2; i <= len(parts); i++ {
		link := strings.Join(parts[:i], "/")
		size, err := syscall.Readlink(link, buffer[:])
		if err != nil {
			continue
		}
		target := string(buffer[:size])
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(link), target)
		}
		return target + name[len(link):], true
	}
	return name, false
}

func (l *InputLog) add(kind wire.InputKind, name string) {
	patched.EnterSimulator()
	defer patched.LeaveSimulator()
	if strings.Contains(name, wire.InputEnd) { // no such file or variable can exist
		return
	}
	entry := string(rune(kind)) + name + wire.InputEnd
	l.lock.Lock()
	defer l.lock.Unlock()
	at, isWritten := slices.BinarySearch(l.written, entry)
	if isWritten {
		return
	}
	if len(l.written) < maxRememberedInputs {
		l.written = slices.Insert(l.written, at, entry)
	}
	if n, _ := syscall.Write(l.descriptor, []byte(entry)); n != len(entry) {
		_ = syscall.Unlink(l.path) // an earlier failure may have removed the file
	}
}

// maxRememberedInputs bounds the cost of an insertion, for a suite that makes many temporary files.
const maxRememberedInputs = 4096

package guest

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
)

// Limits on the time that the copies of a run take.
const (
	maxCopiedBytes = 64 << 20
	maxOriginals   = 20_000
)

// originals fills the folder wire.MachineSettings.Originals, with which package seededfiles can undo a run.
//
// It must not change the run, so it has no map and makes plain system calls.
type originals struct {
	folder  string
	log     int
	tempDir string
	// entries counts the entries of the log, and copied the bytes of the copies.
	entries   int
	copied    int64
	hasSecret bool
	kept      []string // sorted
	// hasEnded reports that a program has started, after which the run cannot be undone.
	hasEnded bool
}

// newOriginals returns nil if folder is "", or cannot be written.
func newOriginals(folder string) *originals {
	if folder == "" {
		return nil
	}
	log, err := syscall.Open(filepath.Join(folder, wire.OriginalsLog), syscall.O_WRONLY|syscall.O_CREAT|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return nil
	}
	return &originals{folder: folder, log: log, tempDir: withoutLinks(os.TempDir())}
}

func (o *originals) noteSecret() {
	o.hasSecret = true
	o.add(wire.DrewSecret, "")
}

// endBeforeProgram ends the log. If the program could store a secret from the seed, it ends the run too, and the host starts it again.
func (o *originals) endBeforeProgram() {
	if o.hasSecret {
		o.add(wire.StoppedBeforeProgram, "")
		syscall.Exit(1)
	}
	o.hasEnded = true
}

func (o *originals) add(kind wire.OriginalKind, path string) {
	o.entries++
	_, _ = syscall.Write(o.log, []byte(string(rune(kind))+path+wire.InputEnd)) // the host ignores an entry that is cut off
}

// keep records what a change is about to replace, if that is a file of the user's. o may be nil.
func (o *originals) keep(change int, name string) {
	if o == nil || o.hasEnded || change == changeTimes || name == "" || strings.Contains(name, wire.InputEnd) {
		return
	}
	if !filepath.IsAbs(name) {
		here, _ := syscall.Getwd() // without a working directory, the change fails
		name = here + "/" + name
	}
	path := withoutLinks(name)
	replacesName := change == changeEntry || change == changeRemove
	if replacesName { // such a change does not follow a link at the end
		folder, base := filepath.Split(strings.TrimRight(name, "/"))
		path = filepath.Join(withoutLinks(folder), base)
	}
	isOfSystem := hasAnyPrefix(path, "/dev/", "/proc/", "/sys/") && !strings.HasPrefix(path, "/dev/shm/")
	if isOfSystem || strings.HasPrefix(path+"/", o.tempDir+"/") {
		return
	}
	if writesReport(cachedCallers()) {
		o.add(wire.IsReport, path)
		return
	}
	o.keepPath(path, replacesName)
	if change == changeEntry {
		o.add(wire.IsReplaced, path)
	}
}

// writesReport reports whether package testing or Ginkgo changes a file by itself, as for a profile or a JUnit report.
func writesReport(stack []runtime.Frame) bool {
	for _, f := range stack {
		switch {
		case isOwn(f):
			return false
		case hasAnyPrefix(f.Function, "testing.", "github.com/onsi/ginkgo/"):
			return true
		case !isOfStandardLibrary(f):
			return false
		}
	}
	return false
}

// keepPath records a folder only if the change may replace it, and then with all its entries.
func (o *originals) keepPath(path string, replacesName bool) {
	var info syscall.Stat_t
	exists := syscall.Lstat(path, &info) == nil
	isFolder := info.Mode&syscall.S_IFMT == syscall.S_IFDIR
	if isFolder && !replacesName {
		return
	}
	if at, isKept := slices.BinarySearch(o.kept, path); !isKept {
		o.kept = slices.Insert(o.kept, at, path)
		o.add(o.kindOf(path, exists, &info), path)
	}
	if !isFolder {
		return
	}
	names, err := namesIn(path)
	if err != nil || o.entries+len(names) > maxOriginals {
		o.add(wire.WasUncopied, path)
		return
	}
	for _, name := range names {
		o.keepPath(path+"/"+name, true)
	}
}

// kindOf copies the file, if there is one.
func (o *originals) kindOf(path string, exists bool, info *syscall.Stat_t) wire.OriginalKind {
	switch {
	case !exists:
		return wire.WasAbsent
	case o.copy(path, info) != nil:
		return wire.WasUncopied
	}
	return wire.WasCopied
}

// copy makes the copy for the next entry of the log.
func (o *originals) copy(path string, info *syscall.Stat_t) error {
	own := filepath.Join(o.folder, strconv.Itoa(o.entries))
	permissions := uint32(info.Mode) & 0o777 //nolint:unconvert // the type differs on macOS
	switch info.Mode & syscall.S_IFMT {
	case syscall.S_IFDIR:
		return syscall.Mkdir(own, permissions)
	case syscall.S_IFLNK:
		var target [4096]byte
		size, err := syscall.Readlink(path, target[:])
		if err != nil {
			return err
		}
		return syscall.Symlink(string(target[:size]), own)
	case syscall.S_IFREG:
		if o.copied+info.Size > maxCopiedBytes {
			return syscall.EFBIG
		}
		o.copied += info.Size
		modified := syscall.NsecToTimespec(modificationTime(info))
		return cmp.Or(copyContent(path, own), syscall.Chmod(own, permissions), syscall.UtimesNano(own, []syscall.Timespec{modified, modified}))
	}
	return syscall.EINVAL
}

func copyContent(from, to string) error {
	source, err := syscall.Open(from, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(source)
	target, err := syscall.Open(to, syscall.O_WRONLY|syscall.O_CREAT|syscall.O_EXCL|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return err
	}
	defer syscall.Close(target)
	buffer := make([]byte, 64<<10)
	for {
		size, err := syscall.Read(source, buffer)
		if err != nil || size == 0 {
			return err
		}
		if written, err := syscall.Write(target, buffer[:size]); written != size {
			return cmp.Or(err, io.ErrShortWrite)
		}
	}
}

func namesIn(folder string) (names []string, _ error) {
	descriptor, err := syscall.Open(folder, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	defer syscall.Close(descriptor)
	buffer := make([]byte, 8<<10)
	for {
		size, err := syscall.ReadDirent(descriptor, buffer)
		if err != nil || size <= 0 {
			return names, err
		}
		_, _, names = syscall.ParseDirent(buffer[:size], -1, names)
	}
}

package seededfiles

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// RunChanges are what a run that has ended has done to the user's files.
type RunChanges struct {
	// originals are in the order of the first changes.
	originals  []original
	drewSecret bool
	// HasStopped reports that the run has ended in place of starting a program.
	HasStopped bool
	// Left holds the files that are new or have another content, apart from empty ones.
	Left []string
}

// An original is what a path held before the run.
type original struct {
	kind wire.OriginalKind
	// copy exists only for wire.WasCopied.
	path, copy string
}

// An EndedRun is a plain run of a suite.
type EndedRun struct {
	// Originals is wire.MachineSettings.Originals.
	Originals string
	Began     time.Time
}

// Changes reads what the run has recorded. The other files in a folder that it has renamed count as new too, because the run may
// have filled that folder under its old name. In any other folder, they may belong to the tests of another package.
func (r EndedRun) Changes() *RunChanges {
	log, _ := os.ReadFile(filepath.Join(r.Originals, wire.OriginalsLog)) // a binary without a log has run no test
	entries := strings.Split(string(log), wire.InputEnd)
	c := &RunChanges{}
	isListed := map[string]bool{}
	isReplaced := map[string]bool{}
	for i, entry := range entries[:len(entries)-1] { // the last one is empty or cut off
		o := original{kind: wire.OriginalKind(entry[0]), path: entry[1:], copy: filepath.Join(r.Originals, strconv.Itoa(i))}
		isListed[o.path] = true
		switch o.kind {
		case wire.DrewSecret:
			c.drewSecret = true
		case wire.StoppedBeforeProgram:
			c.HasStopped = true
		case wire.IsReplaced:
			isReplaced[o.path] = true
		case wire.IsReport:
		default:
			c.originals = append(c.originals, o)
		}
	}
	for _, o := range c.originals {
		if o.kind == wire.WasUncopied || !isReplaced[o.path] {
			continue
		}
		_ = filepath.WalkDir(o.path, func(path string, e fs.DirEntry, err error) error { // most such paths are files, or gone
			if err != nil || isListed[path] {
				return nil //nolint:nilerr // the run cannot have filled a folder that cannot be read
			}
			if o.kind == wire.WasAbsent || r.hasModified(e) {
				c.originals = append(c.originals, original{kind: wire.WasAbsent, path: path})
				isListed[path] = true
			}
			return nil
		})
	}
	for _, o := range c.originals {
		if o.isLeft() {
			c.Left = append(c.Left, o.path)
		}
	}
	return c
}

func (r EndedRun) hasModified(e fs.DirEntry) bool {
	info, err := e.Info()
	return err == nil && info.ModTime().After(r.Began)
}

func (o original) isLeft() bool {
	info, err := os.Lstat(o.path)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false
	}
	return o.kind != wire.WasCopied || !isSameFile(o.path, o.copy)
}

// isSameFile compares the contents of two files, or the targets of two links.
func isSameFile(a, b string) bool {
	infoA, errA := os.Lstat(a)
	infoB, errB := os.Lstat(b)
	if errA != nil || errB != nil || infoA.Mode().Type() != infoB.Mode().Type() || infoA.Size() != infoB.Size() {
		return false
	}
	if infoA.Mode().Type() == fs.ModeSymlink {
		targetA, _ := os.Readlink(a) // Lstat has found both links
		targetB, _ := os.Readlink(b)
		return targetA == targetB
	}
	textA, errA := os.ReadFile(a)
	textB, errB := os.ReadFile(b)
	return errA == nil && errB == nil && bytes.Equal(textA, textB)
}

// MayLeaveSecret reports whether a file of Left may depend on seeded randomness.
func (c *RunChanges) MayLeaveSecret() bool {
	if c.drewSecret {
		return len(c.Left) > 0
	}
	return slices.ContainsFunc(c.Left, hasKeyOfEnvtest)
}

// maxKeyFileSize is far above the size of a kubeconfig, and below that of many logs.
const maxKeyFileSize = 1 << 20

// hasKeyOfEnvtest looks for the keys that envtest makes in every run, and whose draws therefore do not count. It has them in
// PEM files and in kubeconfigs.
func hasKeyOfEnvtest(path string) bool {
	if info, err := os.Stat(path); err != nil || info.Size() > maxKeyFileSize {
		return false
	}
	text, _ := os.ReadFile(path) // envtest's files are readable
	return bytes.Contains(text, []byte("PRIVATE KEY-----")) || bytes.Contains(text, []byte("client-key-data"))
}

// Missing returns the files of Left that no longer exist.
func (c *RunChanges) Missing() []string {
	return slices.DeleteFunc(slices.Clone(c.Left), userfile.Exists)
}

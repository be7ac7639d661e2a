package seededfiles

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// RunChanges are what a run that has ended has done to the user's files.
type RunChanges struct {
	// originals are in the order of the first changes.
	originals  []original
	drewSecret bool
	// Left holds the files that are new or have another content, apart from empty ones.
	Left []string
}

// An original is what a path held before the run.
type original struct {
	kind wire.OriginalKind
	// copy exists only for wire.WasCopied.
	path, copy string
}

// Read reads the folder wire.MachineSettings.Originals. With programs, a new folder may hold files of the user's that one has
// moved there. Otherwise all its files count as new, because the run may have filled that folder under another name.
func Read(folder string, hasPrograms bool) *RunChanges {
	log, _ := os.ReadFile(filepath.Join(folder, wire.OriginalsLog)) // a binary without a log has run no test
	entries := strings.Split(string(log), wire.InputEnd)
	c := &RunChanges{}
	isListed := map[string]bool{}
	for i, entry := range entries[:len(entries)-1] { // the last one is empty or cut off
		o := original{kind: wire.OriginalKind(entry[0]), path: entry[1:], copy: filepath.Join(folder, strconv.Itoa(i))}
		if o.kind == wire.DrewSecret {
			c.drewSecret = true
			continue
		}
		c.originals = append(c.originals, o)
		isListed[o.path] = true
	}
	for _, o := range c.originals {
		if o.kind != wire.WasAbsent || hasPrograms {
			continue
		}
		_ = filepath.WalkDir(o.path, func(path string, _ fs.DirEntry, err error) error { // most such paths are files, or gone
			if err == nil && !isListed[path] {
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

// Package leftovers finds what a run has added to the user's temporary folder and has left there, from the file
// wire.MachineSettings.TempLog. It does not know the files of started programs.
package leftovers

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// TempLeftovers are the files and folders that a run has left.
type TempLeftovers struct {
	// HasMadeLink reports that the run has had a symbolic link among its files, even if it has removed that link.
	HasMadeLink bool
	// entries has the paths that lie directly in the temporary folder as its keys.
	entries map[string]*leftEntry
}

// A leftEntry is one entry of the temporary folder.
type leftEntry struct {
	hasUniqueName bool
	// paths holds the entry and what the run has put into it, each folder before its contents.
	paths []string
}

// Read reads the log of a run that has ended. A run without a log has left nothing.
func Read(log string) TempLeftovers {
	l := TempLeftovers{entries: map[string]*leftEntry{}}
	text, _ := os.ReadFile(log)
	for record := range strings.SplitAfterSeq(string(text), wire.InputEnd) {
		if record, isWhole := strings.CutSuffix(record, wire.InputEnd); isWhole && record != "" {
			l.apply(wire.TempChange(record[0]), record[1:])
		}
	}
	maps.DeleteFunc(l.entries, func(path string, _ *leftEntry) bool {
		_, err := os.Lstat(path)
		return err != nil
	})
	return l
}

func (l *TempLeftovers) apply(change wire.TempChange, path string) {
	switch change {
	case wire.AddsEntry, wire.AddsUniqueEntry:
		l.entries[path] = &leftEntry{hasUniqueName: change == wire.AddsUniqueEntry, paths: []string{path}}
	case wire.AddsBelowEntry:
		for folder := path; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
			if entry := l.entries[folder]; entry != nil {
				entry.paths = append(entry.paths, path)
			}
		}
	case wire.AddsLink:
		l.HasMadeLink = true
	case wire.RemovesEntry:
		delete(l.entries, path)
	}
}

// Entries returns the sorted paths that lie directly in the temporary folder.
func (l TempLeftovers) Entries() []string { return slices.Sorted(maps.Keys(l.entries)) }

// UniqueEntries returns those of Entries whose names come from os.CreateTemp or os.MkdirTemp. No later run depends on them.
func (l TempLeftovers) UniqueEntries() []string {
	return slices.DeleteFunc(l.Entries(), func(path string) bool { return !l.entries[path].hasUniqueName })
}

// HasChosenName reports whether an entry is left whose name the suite has chosen itself.
func (l TempLeftovers) HasChosenName() bool { return len(l.UniqueEntries()) < len(l.entries) }

// HasData reports whether a file is left that is not empty.
func (l TempLeftovers) HasData() bool {
	return l.hasFile(func(string, int64) bool { return true })
}

// HasPrivateKey reports whether a file is left that has a private key in the format PEM.
func (l TempLeftovers) HasPrivateKey() bool {
	const maxKeyFile = 1 << 20
	return l.hasFile(func(path string, size int64) bool {
		if size > maxKeyFile {
			return false
		}
		text, _ := os.ReadFile(path) // nobody can use a key that its owner cannot read
		return bytes.Contains(text, []byte("PRIVATE KEY-----"))
	})
}

// hasFile reports whether a regular file that is not empty meets a condition.
func (l TempLeftovers) hasFile(meets func(path string, size int64) bool) bool {
	for _, entry := range l.entries {
		for _, path := range entry.paths {
			info, err := os.Lstat(path)
			if err == nil && info.Mode().IsRegular() && info.Size() > 0 && meets(path, info.Size()) {
				return true
			}
		}
	}
	return false
}

// Remove deletes the leftovers. A folder stays if another process has put something into it.
func (l TempLeftovers) Remove() {
	for _, entry := range l.entries {
		for _, path := range slices.Backward(entry.paths) {
			if parent := filepath.Dir(path); isRealFolder(parent) { // the run may have replaced a folder with a link to the user's files
				_ = os.Remove(path) // the run may have removed the file itself
			}
		}
	}
}

func isRealFolder(path string) bool {
	resolved, err := filepath.EvalSymlinks(path)
	return err == nil && resolved == path
}

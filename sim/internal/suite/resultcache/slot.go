package resultcache

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/filelock"
)

// variablePrefix begins the variables that lead the hosts to their slots.
const variablePrefix = "VMREPLAY_TEST_RESULT_"

// A Slot is a folder of vmreplay's cache with at most one result: that of a package's last run with certain flags.
type Slot struct {
	// Result is what Save has stored, or nil if the slot is empty.
	Result json.RawMessage
	// Variable is the entry that go test needs in its environment.
	Variable string

	folder *os.File
}

// A storedResult is the content of the file in a slot.
type storedResult struct {
	Result json.RawMessage
	Files  []fileState
}

// Slots opens the slots of one go test command.
type Slots struct {
	// Flags choose among the slots of a package. go test itself compares the flags, so these need not be complete.
	Flags []string
	Key   ResultKey

	states stateReader
}

// Lock returns the slot of the package in a folder, whose path has no links. It fails if another command has the slot.
func (s *Slots) Lock(dir string) (*Slot, error) {
	root, err := diskcache.Root()
	if err != nil {
		return nil, err
	}
	path := filepath.Join(root, diskcache.Suites, shortHash(dir)+"-"+shortHash(fmt.Sprintf("%q", s.Flags)))
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, err
	}
	folder, err := lockFolder(path)
	if err != nil {
		return nil, err
	}
	prefix := filepath.Join(path, s.Key.hash()+"-")
	slot := &Slot{Result: s.read(prefix), Variable: variableOf(dir) + "=" + prefix, folder: folder}
	if slot.Result == nil {
		err = empty(path)
	}
	if err != nil {
		slot.Unlock()
		return nil, err
	}
	now := time.Now()
	_ = os.Chtimes(path, now, now) // only the order of trimming depends on it
	return slot, nil
}

// Unlock must be called when go test has ended.
func (s *Slot) Unlock() { s.folder.Close() }

// read returns the result in a slot, if its path has the prefix and its files are unchanged.
func (s *Slots) read(prefix string) json.RawMessage {
	entries, _ := os.ReadDir(filepath.Dir(prefix)) // empty reports the error
	if len(entries) != 1 {
		return nil
	}
	path := filepath.Join(filepath.Dir(prefix), entries[0].Name())
	if !strings.HasPrefix(path, prefix) {
		return nil
	}
	var stored storedResult
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		return nil
	}
	for _, f := range stored.Files {
		now, err := s.states.read(f.fileUse)
		if err != nil || now != f.State {
			return nil
		}
	}
	return stored.Result
}

// Forget removes the results of the package in a folder, whatever their flags. It leaves those that a running command relies on.
func Forget(dir string) {
	root, err := diskcache.Root()
	if err != nil {
		return
	}
	entries, _ := os.ReadDir(filepath.Join(root, diskcache.Suites)) // without the folder, there are no results
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), shortHash(dir)+"-") {
			continue
		}
		if folder, err := lockFolder(filepath.Join(root, diskcache.Suites, e.Name())); err == nil {
			_ = empty(folder.Name()) // no command can use a slot that cannot be emptied
			folder.Close()
		}
	}
}

// lockFolder keeps other commands from a slot, and package diskcache from trimming it. It does not wait.
func lockFolder(path string) (*os.File, error) {
	return filelock.Open(path, os.O_RDONLY, 0, filelock.TryExclusive)
}

func empty(folder string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := os.RemoveAll(filepath.Join(folder, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

func variableOf(dir string) string { return variablePrefix + shortHash(dir) }

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%X", sum[:12])
}

package resultcache

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A HostSlot is the slot of a suite, as the host of its binary sees it.
type HostSlot struct {
	variable string
	// prefix begins the path of the result.
	prefix string
}

// TakeSlot empties and returns the slot of the package in a folder, or nil if the command has locked none. It unsets the
// variables of all slots, so that the suite has the same environment with and without the cache.
func TakeSlot(dir string) *HostSlot {
	s := &HostSlot{variable: variableOf(dir)}
	s.prefix = os.Getenv(s.variable)
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, variablePrefix) {
			os.Unsetenv(name)
		}
	}
	if s.prefix == "" {
		return nil
	}
	if err := empty(filepath.Dir(s.prefix)); err != nil {
		return nil
	}
	return s
}

// Save stores a result, and writes the file that go test has named with -test.testlogfile. go test caches nothing without
// that file, so an error only means that the suite will run again.
func (s *HostSlot) Save(result any, inputs *RunInputs, testLog string) error {
	if strings.Contains(s.prefix, "\n") {
		return errors.New("a test log cannot name a path with a newline")
	}
	var stored storedResult
	var err error
	stored.Files, err = inputs.states()
	if err != nil {
		return err
	}
	stored.Result, err = json.Marshal(result)
	if err != nil {
		return err
	}
	stored.Result = []byte(mask.Text(string(stored.Result))) // a command that takes the result does not see the Secrets
	text, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	path := s.prefix + rand.Text()
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return err
	}
	// go test compares the time, of which an archive of the cache may keep only the seconds.
	written := time.Now().Truncate(time.Second)
	if err := os.Chtimes(path, written, written); err != nil {
		return err
	}
	return writeWhole(testLog, s.testLog(path, inputs.variables))
}

// testLog returns a log in the format of package testing/internal/testdeps.
func (s *HostSlot) testLog(result string, variables []string) string {
	var log strings.Builder
	log.WriteString("# test log\n")
	fmt.Fprintf(&log, "getenv %s\n", s.variable)
	for _, name := range variables {
		fmt.Fprintf(&log, "getenv %s\n", name)
	}
	fmt.Fprintf(&log, "chdir %s\n", result) // go test ignores "stat" and "open" outside the module
	return log.String()
}

// writeWhole leaves no part of a file, because go test would accept a log that is cut off after a line.
func writeWhole(path, text string) error {
	partial := path + ".partial"
	if err := os.WriteFile(partial, []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(partial, path)
}

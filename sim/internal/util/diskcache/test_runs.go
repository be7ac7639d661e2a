package diskcache

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// The folder with the records of vmreplay test, and its limits. The newest record stays whatever its size.
const (
	testRuns        = "test-runs"
	maxTestRuns     = 100
	maxTestRunsSize = 32 * MiB
)

// SaveTestRun stores the record of a vmreplay test, and removes the oldest records.
func SaveTestRun(name string, content []byte) error {
	root, err := Root()
	if err != nil {
		return err
	}
	path := filepath.Join(root, testRuns, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := wholefile.Replace(path, content); err != nil {
		return err
	}
	var total Size
	for i, e := range newestTestRuns(root) {
		total += e.size
		if e.path != path && (i >= maxTestRuns || total > maxTestRunsSize) {
			_ = os.Remove(e.path) // the next command tries again
		}
	}
	return nil
}

// TestRuns returns the paths of the records whose names have a prefix, newest first.
func TestRuns(prefix string) (paths []string) {
	root, err := Root()
	if err != nil {
		return nil
	}
	for _, e := range newestTestRuns(root) {
		if strings.HasPrefix(filepath.Base(e.path), prefix) {
			paths = append(paths, e.path)
		}
	}
	return paths
}

func newestTestRuns(root string) []entry {
	all, _ := part{dir: filepath.Join(root, testRuns)}.entries() // a folder that cannot be read has no records
	slices.SortFunc(all, func(a, b entry) int { return b.used.Compare(a.used) })
	return all
}

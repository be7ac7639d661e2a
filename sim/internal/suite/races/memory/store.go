package memory

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/util/wholefile"
)

// format changes with the meaning of a file. No release reads another format, because a lost memory costs only time.
const format = "vmreplay search memory 1"

// A file is the stored form of a memory.
type file struct {
	Format, Suite string
	*SearchMemory
}

// A Store holds the memory of one suite in a folder. A search reads all files there, writes their union with its own results
// under a new name, and only then removes the files that it has read. So searches that run side by side need no lock, and
// the memories of several machines are joined by copying their folders together.
type Store struct {
	Memory *SearchMemory
	// Discarded has an error for each file that was damaged or foreign.
	Discarded []error

	dir, suite string
	read       []string
}

// nameOf identifies a suite in every checkout of its module. A trial finds more with the race detector than without.
func nameOf(s *suite.BuiltSuite) string {
	name := source.ModulePath(s.Module.Dir) + " " + s.Package()
	if s.DetectsDataRaces() {
		name += " -race"
	}
	return name
}

// Open reads the memory of a suite from its folder in root, which need not exist. version is that of vmreplay.
func Open(root string, s *suite.BuiltSuite, version string) *Store {
	name := nameOf(s)
	st := &Store{Memory: New(s, version), suite: name, dir: filepath.Join(root, fmt.Sprintf("%.12x", sha256.Sum256([]byte(name))))}
	// A search that ends meanwhile replaces the listed files with one that only another listing shows.
	for isComplete := false; !isComplete; {
		isComplete = st.readNewFiles()
	}
	return st
}

// readNewFiles reports whether all files that it has listed still existed.
func (st *Store) readNewFiles() (isComplete bool) {
	isComplete = true
	entries, _ := os.ReadDir(st.dir) // Save reports a folder that cannot be used
	for _, entry := range entries {
		path := filepath.Join(st.dir, entry.Name())
		if filepath.Ext(path) != ".json" || slices.Contains(st.read, path) {
			continue
		}
		st.read = append(st.read, path)
		earlier, err := st.readFile(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			isComplete = false
		case err != nil:
			st.Discarded = append(st.Discarded, fmt.Errorf("%s: %w", path, err))
		default:
			st.Memory.include(earlier)
		}
	}
	return isComplete
}

func (st *Store) readFile(path string) (*SearchMemory, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	f := file{SearchMemory: new(SearchMemory)}
	if err := json.Unmarshal(text, &f); err != nil {
		return nil, err
	}
	switch {
	case f.Format != format:
		return nil, fmt.Errorf("expected the format %q, found %q", format, f.Format)
	case f.Suite != st.suite:
		return nil, fmt.Errorf("expected the suite %q, found %q", st.suite, f.Suite)
	}
	return f.SearchMemory, validate(f.SearchMemory)
}

// maxCount exceeds the rounds of years of searching, and keeps the sums far from an overflow.
const maxCount = 1 << 30

func validate(m *SearchMemory) error {
	if min(m.Searches, m.Rounds) < 0 || max(m.Searches, m.Rounds) > maxCount {
		return fmt.Errorf("expected counts from 0 to %d, found %d searches and %d schedules", maxCount, m.Searches, m.Rounds)
	}
	if m.SearchesBeforeCode > m.Searches {
		return fmt.Errorf("expected at most %d searches of other code, found %d", m.Searches, m.SearchesBeforeCode)
	}
	for _, last := range m.Tried {
		if last < 1 || last > m.Searches {
			return fmt.Errorf("expected faults of the searches 1 to %d, found one of search %d", m.Searches, last)
		}
	}
	for _, known := range m.Races {
		if len(known.Race.Schedule.Entries) == 0 {
			return fmt.Errorf("expected a test in the schedule of finding %q, found none", known.Race.ID)
		}
	}
	return nil
}

// Save writes the memory, and removes the files that it replaces, including the discarded ones.
func (st *Store) Save() error {
	st.Memory.shorten()
	text, err := json.Marshal(file{format, st.suite, st.Memory})
	if err != nil {
		return err
	}
	if err := wholefile.Folder(st.dir); err != nil {
		return err
	}
	path := filepath.Join(st.dir, rand.Text()+".json")
	if err := wholefile.Replace(path, text); err != nil {
		return err
	}
	for _, replaced := range st.read {
		_ = os.Remove(replaced) // another search may have done so, and a file that stays only repeats what the new one says
	}
	st.read = []string{path}
	return nil
}

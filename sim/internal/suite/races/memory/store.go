package memory

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/search/tried"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
)

// format changes with the meaning of a file. No release reads another format, because a lost memory costs only time.
const format = "vmreplay search memory 1"

// A file is the stored form of a memory.
type file struct {
	Format, Suite string
	*SearchMemory
}

// A Store holds the memory of one suite in a folder.
type Store struct {
	Memory *SearchMemory
	// Discarded has an error for each file that was damaged or foreign.
	Discarded []error

	suite  string
	folder *tried.MemoryFolder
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
	return open(root, nameOf(s), s, version)
}

// OpenPlan reads which trials of a change's unfinished plan have run, in one shard. A verdict relies on that record, so version
// must cover all that decides a run apart from the binary and its variables, such as the flags and the changed data files.
func OpenPlan(root string, s *suite.BuiltSuite, version string, shard int) *Store {
	return open(root, fmt.Sprint(nameOf(s), " change ", shard), s, version)
}

func open(root, name string, s *suite.BuiltSuite, version string) *Store {
	st := &Store{Memory: New(s, version), suite: name, folder: tried.FolderOf(root, name)}
	st.Discarded = st.folder.Read(st.include)
	return st
}

// include adds the memory in the text of a file.
func (st *Store) include(text []byte) error {
	f := file{SearchMemory: new(SearchMemory)}
	if err := json.Unmarshal(text, &f); err != nil {
		return err
	}
	switch {
	case f.Format != format:
		return fmt.Errorf("expected the format %q, found %q", format, f.Format)
	case f.Suite != st.suite:
		return fmt.Errorf("expected the suite %q, found %q", st.suite, f.Suite)
	}
	if err := validate(f.SearchMemory); err != nil {
		return err
	}
	st.Memory.include(f.SearchMemory)
	return nil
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
	if err := m.Tried.Validate(m.Searches); err != nil {
		return err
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
	return st.folder.Replace(text)
}

// Remove deletes the stored memory.
func (st *Store) Remove() error { return os.RemoveAll(st.folder.Dir) }

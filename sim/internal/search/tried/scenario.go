package tried

import (
	"encoding/json"
	"fmt"
)

// scenarioFormat changes with the meaning of a file. No release reads another format, because a lost memory costs only time.
const scenarioFormat = "vmreplay scenario memory 1"

// maxSearches exceeds the searches of many years.
const maxSearches = 1 << 30

// A ScenarioMemory holds the schedules that have passed in earlier searches of one scenario with the same code.
type ScenarioMemory struct {
	// Earlier counts those searches.
	Earlier int
	// Passed is indexed by a hash of the schedule.
	Passed TrialLedger[uint64]

	code   string
	folder *MemoryFolder
}

// A scenarioFile is the stored form of a ScenarioMemory.
type scenarioFile struct {
	Format, Code string
	Searches     int
	Passed       TrialLedger[uint64]
}

// OpenScenario reads the memory in a folder. code identifies all that decides a run. After a change of it, the memory is empty,
// because the first schedules of a search are the likeliest to show what the change has broken.
func OpenScenario(folder *MemoryFolder, code string) (m *ScenarioMemory, discarded []error) {
	m = &ScenarioMemory{Passed: TrialLedger[uint64]{}, code: code, folder: folder}
	return m, folder.Read(m.include)
}

func (m *ScenarioMemory) include(text []byte) error {
	var f scenarioFile
	if err := json.Unmarshal(text, &f); err != nil {
		return err
	}
	if f.Format != scenarioFormat {
		return fmt.Errorf("expected the format %q, found %q", scenarioFormat, f.Format)
	}
	if f.Searches < 0 || f.Searches > maxSearches {
		return fmt.Errorf("expected 0 to %d searches, found %d", maxSearches, f.Searches)
	}
	if err := f.Passed.Validate(f.Searches); err != nil || f.Code != m.code {
		return err
	}
	m.Earlier = max(m.Earlier, f.Searches)
	m.Passed.Include(f.Passed)
	return nil
}

// MarkPassed records that a schedule has passed in the present search.
func (m *ScenarioMemory) MarkPassed(key uint64) { m.Passed[key] = m.Earlier + 1 }

// Save stores the memory, with the present search as its latest.
func (m *ScenarioMemory) Save() error {
	m.Passed.Shorten()
	text, err := json.Marshal(scenarioFile{scenarioFormat, m.code, m.Earlier + 1, m.Passed})
	if err != nil {
		return err
	}
	return m.folder.Replace(text)
}

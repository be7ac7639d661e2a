package execute

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A journal is the temporary file from which a test binary reads its settings, and to which it appends values of wire.JournalEntry.
type journal struct{ *os.File }

func newJournal() (journal, error) {
	folder, err := os.MkdirTemp("", "vmreplay-journal-")
	if err != nil {
		return journal{}, fmt.Errorf("expected a writable folder for temporary files: %w", err)
	}
	file, err := os.Create(filepath.Join(folder, "journal"))
	if err != nil {
		os.Remove(folder)
	}
	return journal{file}, err
}

// folder holds the journal, and the other files through which the binary reports. A run without the user's files shares it.
func (j journal) folder() string { return filepath.Dir(j.Name()) }

func (j journal) remove() {
	j.Close()
	os.RemoveAll(j.folder())
}

// size returns how much has been written so far, or the largest size if that is unknown.
func (j journal) size() int64 {
	info, err := j.Stat()
	if err != nil {
		return math.MaxInt64
	}
	return info.Size()
}

// addTo completes the result of a binary that has ended, with the entries before the offset end.
func (j journal) addTo(r *suite.SuiteResult, c *suite.Invocation, end int64) error {
	start, err := j.Seek(0, io.SeekCurrent) // after the settings
	if err != nil {
		return err
	}
	module, tests := c.Module, indexOf(r)
	plan := testPlan{args: c.Args}
	used := mask.UsedVariables{Program: c.Binary, Args: c.Args, Given: variablesOf(c)}
	defer func() { // also if a later entry is cut off
		used.Read = r.ReadVariables
		mask.LearnVariables(used)
		r.Planned = plan.tests()
		r.ListsTests = plan.parsed.Value("test.list") != ""
		r.Deselected = plan.deselected()
		r.Declared = plan.goTests
		applyShare(r, c.Share, plan.divisions)
	}()
	for decoder := json.NewDecoder(io.LimitReader(j, end-start)); decoder.More(); {
		var e wire.JournalEntry
		if err := decoder.Decode(&e); err != nil {
			return fmt.Errorf("the test binary could not write %s, perhaps because the disk is full: %w", j.Name(), err)
		}
		test := tests.testOf(&e)
		switch {
		case e.Detector != nil:
			addDataRaces(r, *e.Detector, test, e.At, module)
		case e.MapLoop != nil:
			r.MapLoops = append(r.MapLoops, *e.MapLoop)
		case e.Plan != nil:
			plan.add(e.Plan)
		case e.Shortcut != "":
			r.Shortcuts = append(r.Shortcuts, e.Shortcut)
		case e.IsolatedUse != nil:
			r.IsolatedUses = append(r.IsolatedUses, suite.IsolatedUse{Test: e.Test, At: e.At, Remark: *e.IsolatedUse})
		case e.Variable != "":
			r.ReadVariables = append(r.ReadVariables, e.Variable)
		case e.SetVariable != "":
			entry, _ := strconv.Unquote(e.SetVariable) // the binary has quoted it
			used.Set = append(used.Set, entry)
		case e.ListsVariables:
			used.ListsAll = true
		case e.HasTimedWork:
			r.TimedWork = append(r.TimedWork, e.Test)
		case e.HasMissedTimer:
			r.MissedTimers = append(r.MissedTimers, e.Test)
		case e.MayUseDate:
			r.MayUseDate = append(r.MayUseDate, e.Test)
		case e.Refusal != "":
			r.Ending = suite.Abandoned
			r.Detail = e.Refusal
			r.Stacks = ""
		case test != nil:
			addToTest(r, test, &e, module)
		}
	}
	return nil
}

// addToTest takes an entry that is about one test.
func addToTest(r *suite.SuiteResult, test *suite.TestRun, e *wire.JournalEntry, module suite.Module) {
	switch {
	case e.LastFailure != nil:
		addLastFailure(r, test, e, module)
	case e.Stall != nil:
		addStall(test, *e.Stall, module)
	case e.Clock != nil:
		addClockFault(test, *e.Clock, module)
	case e.LateStart != nil:
		addLateStart(test, e.LateStart)
	case e.Summary != nil:
		addSummary(test, e.Summary, module)
	}
}

// variablesOf returns the values with which a binary has started, by name.
func variablesOf(c *suite.Invocation) map[string]string {
	values := map[string]string{}
	for _, entry := range (&exec.Cmd{Env: c.Env}).Environ() {
		name, value, _ := strings.Cut(entry, "=")
		values[name] = value
	}
	return values
}

// A testIndex holds the runs of each test, in the order of their starts.
type testIndex map[wire.Test][]*suite.TestRun

func indexOf(r *suite.SuiteResult) testIndex {
	index := testIndex{}
	for _, t := range r.Tests {
		index[t.Test] = append(index[t.Test], t)
	}
	return index
}

// testOf returns the test that an entry is about, or nil. Of namesakes, that is the first without a summary that had not
// ended before the entry, or else the last.
func (index testIndex) testOf(e *wire.JournalEntry) *suite.TestRun {
	namesakes := index[e.Test]
	for i, t := range namesakes {
		isOpen := t.Sync == nil && t.End >= e.At
		if isOpen || i == len(namesakes)-1 {
			return t
		}
	}
	return nil
}

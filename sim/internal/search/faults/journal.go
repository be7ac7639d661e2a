package faults

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A ScheduleJournal records the outcome of each schedule on disk, so that a search can resume after an
// interrupt or a machine crash. This works because the same search always generates the same
// schedules.
type ScheduleJournal struct {
	file     *os.File
	mutex    sync.Mutex
	known    map[string]*ScheduleOutcome
	writeErr error // the first write error; the search continues without the journal
}

// An entry is one line of a journal. The first line holds the hash of the run without faults, which
// detects a journal for other code or another scenario.
type entry struct {
	Schedule string           `json:"schedule"`
	Outcome  *ScheduleOutcome `json:"outcome"`
}

// journalFormat must be incremented whenever ScheduleOutcome changes.
const journalFormat = 3

// ErrOther means that a journal belongs to a different search.
var ErrOther = errors.New("belongs to another search")

// OpenJournal opens the journal of a search. With resume it loads the recorded outcomes, and
// otherwise it starts empty.
func OpenJournal(path string, p *Player, resume bool) (*ScheduleJournal, error) {
	j := &ScheduleJournal{known: map[string]*ScheduleOutcome{}}
	head := entry{fmt.Sprintf("%s, variant %s, seed %d, bound %s, format %d", p.Scenario.Metadata.Name, p.Variant, p.Seed, p.Bound, journalFormat), &ScheduleOutcome{Hash: p.reference.outcome.Hash}}
	mask.PublicWithin(head.Schedule) // a journal needs its first line
	var whole int64
	var err error
	if resume {
		if whole, err = j.read(path, head); err != nil {
			return nil, err
		}
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	if j.file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666); err != nil {
		return nil, err
	}
	// A killed process may have left a partial last line. Truncate it, but do not rewrite the other
	// lines, because this process may be killed too.
	j.writeErr = j.file.Truncate(whole)
	if whole == 0 {
		j.add(head)
	}
	return j, nil
}

// read loads the complete lines of a journal, and returns their length in bytes.
func (j *ScheduleJournal) read(path string, head entry) (whole int64, err error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil // there is nothing to resume
	} else if err != nil {
		return 0, err
	}
	defer file.Close()
	lines := bufio.NewReader(file)
	for first := true; ; first = false {
		line, err := lines.ReadBytes('\n')
		var e entry
		restored, isWhole := mask.RestoreRecord(path, line)
		if err != nil || !isWhole || json.Unmarshal(restored, &e) != nil || e.Outcome == nil {
			return whole, nil
		}
		if first && (e.Schedule != head.Schedule || e.Outcome.Hash != head.Outcome.Hash) {
			return 0, fmt.Errorf("%s %w: expected %s with the same code and scenario, found %s: run without --resume to start again", path, ErrOther, head.Schedule, e.Schedule)
		}
		if !first && j.known[e.Schedule] == nil { // keep the first outcome of each schedule: only that run reports the new coverage
			j.known[e.Schedule] = e.Outcome
		}
		whole += int64(len(line))
	}
}

func (j *ScheduleJournal) add(e entry) {
	if j.writeErr != nil {
		return
	}
	var line []byte
	if line, j.writeErr = json.Marshal(e); j.writeErr != nil {
		return
	}
	if line, isMasked := mask.Record(j.file.Name(), line); isMasked { // otherwise --resume repeats the schedule
		_, j.writeErr = j.file.Write(append(line, '\n'))
	}
}

// Runner wraps r so that it returns recorded outcomes, and runs and records the other schedules.
func (j *ScheduleJournal) Runner(r WorkerSet) WorkerSet {
	var all WorkerSet
	for _, play := range r {
		all = append(all, func(s fault.Schedule) (*ScheduleOutcome, error) {
			id := Identify(s)
			j.mutex.Lock()
			o := j.known[id]
			j.mutex.Unlock()
			if o != nil {
				return o, nil
			}
			o, err := play(s)
			if err == nil && o.Status != string(run.Aborted) {
				j.mutex.Lock()
				defer j.mutex.Unlock()
				j.add(entry{id, o})
			}
			return o, err
		})
	}
	return all
}

// Identify returns a text that identifies the run of a schedule among all runs of the player's scenario, in any process.
func (p *Player) Identify(s fault.Schedule) string {
	return fmt.Sprintf("%s %d %s %x\n%s", p.Variant, p.Seed, p.Bound, p.reference.outcome.Hash, Identify(s))
}

// Close closes the journal. If the search is complete, it removes the file, and its directory if
// that is then empty. Otherwise it returns an error if some outcomes could not be written.
func (j *ScheduleJournal) Close(complete bool) error {
	err := errors.Join(j.writeErr, j.file.Close())
	if complete {
		_ = os.Remove(j.file.Name())
		_ = os.Remove(filepath.Dir(j.file.Name())) // this fails, as intended, if the directory still holds findings
	}
	if complete || err == nil {
		return nil
	}
	return fmt.Errorf("the journal is incomplete, so --resume will repeat some schedules: %w", err)
}

// Forget frees the outcomes that were loaded, once the search has ended. The file keeps them.
func (j *ScheduleJournal) Forget() {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.known = nil
}

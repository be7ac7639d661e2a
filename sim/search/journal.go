package search

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/vmreplay/vmreplay/sim/story/fault"
)

// A Journal keeps on disk what schedules came to, so that a search which was interrupted,
// even by a machine that died, goes on where it was: the same search asks for the same
// schedules.
type Journal struct {
	file  *os.File
	mutex sync.Mutex
	known map[string]*Outcome
	full  error // why it has not all: a search goes on without
}

// An entry is a line of a journal. The first has the hash of the written order, by which a
// journal of other code or another story is told.
type entry struct {
	Schedule string   `json:"schedule"`
	Outcome  *Outcome `json:"outcome"`
}

// journalFormat grows with every change of an Outcome.
const journalFormat = 3

// ErrOther says that a journal has nothing to say about a search.
var ErrOther = errors.New("is of another search")

// OpenJournal opens the journal of a search. To resume is to know what is in it; otherwise
// it begins anew.
func OpenJournal(path string, p *Player, resume bool) (*Journal, error) {
	j := &Journal{known: map[string]*Outcome{}}
	head := entry{fmt.Sprintf("%s, variant %s, seed %d, bound %s, format %d", p.Story.Metadata.Name, p.Variant, p.Seed, p.Bound, journalFormat), &Outcome{Hash: p.written.outcome.Hash}}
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
	// Of a process that was killed, the last line may be half a one. The others are not
	// touched: this process may be killed too.
	j.full = j.file.Truncate(whole)
	if whole == 0 {
		j.add(head)
	}
	return j, nil
}

// read takes in the lines that are whole, and says how many bytes they are.
func (j *Journal) read(path string, head entry) (whole int64, err error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil // nothing was interrupted
	} else if err != nil {
		return 0, err
	}
	defer file.Close()
	lines := bufio.NewReader(file)
	for first := true; ; first = false {
		line, err := lines.ReadBytes('\n')
		var e entry
		if err != nil || json.Unmarshal(line, &e) != nil || e.Outcome == nil {
			return whole, nil
		}
		if first && (e.Schedule != head.Schedule || e.Outcome.Hash != head.Outcome.Hash) {
			return 0, fmt.Errorf("%s %w: expected %s and the same code and story, found %s: leave out --resume", path, ErrOther, head.Schedule, e.Schedule)
		}
		if !first && j.known[e.Schedule] == nil { // only the first run of a schedule tells what it reached
			j.known[e.Schedule] = e.Outcome
		}
		whole += int64(len(line))
	}
}

func (j *Journal) add(e entry) {
	if j.full != nil {
		return
	}
	var line []byte
	if line, j.full = json.Marshal(e); j.full == nil {
		_, j.full = j.file.Write(append(line, '\n'))
	}
}

// Runner plays what the journal does not know, and has it in the journal then.
func (j *Journal) Runner(r Runner) Runner {
	var all Runner
	for _, play := range r {
		all = append(all, func(s fault.Schedule) (*Outcome, error) {
			id := identify(s)
			j.mutex.Lock()
			o := j.known[id]
			j.mutex.Unlock()
			if o != nil {
				return o, nil
			}
			o, err := play(s)
			if err == nil {
				j.mutex.Lock()
				defer j.mutex.Unlock()
				j.add(entry{id, o})
			}
			return o, err
		})
	}
	return all
}

// Close ends the journal. That of a search that is complete is removed, with its folder if
// nothing else is in it. That one has not all of an interrupted search is an error.
func (j *Journal) Close(complete bool) error {
	err := errors.Join(j.full, j.file.Close())
	if complete {
		_ = os.Remove(j.file.Name())
		_ = os.Remove(filepath.Dir(j.file.Name())) // it may have findings
	}
	if complete || err == nil {
		return nil
	}
	return fmt.Errorf("--resume will have to play a part of the search again: %w", err)
}

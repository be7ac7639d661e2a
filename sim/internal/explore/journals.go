package explore

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
)

// A journal records the outcomes of one scenario's search, so that the search can be resumed.
type journal struct {
	*faults.Journal
	scenarioFile, name string
}

// openJournal opens the journal for a search. A second search of the same scenario in one session
// continues from the first.
func (s *Session) openJournal(p *faults.Player) (*faults.Journal, error) {
	path := func(name string) string { return filepath.Join(s.Out, "."+name+".journal") }
	if i := slices.IndexFunc(s.journals, func(j journal) bool { return j.scenarioFile == p.Story.Pos.File }); i >= 0 {
		old := s.journals[i]
		s.journals = slices.Delete(s.journals, i, i+1)
		if err := old.Close(false); err != nil {
			return nil, err
		}
		j, err := faults.OpenJournal(path(old.name), p, true)
		if errors.Is(err, faults.ErrOther) { // the controller is nondeterministic, which the search will report
			j, err = faults.OpenJournal(path(old.name), p, false)
		}
		return s.track(j, p, old.name, err)
	}
	name := p.Story.Metadata.Name + "-" + p.Variant
	for slices.ContainsFunc(s.journals, func(j journal) bool { return j.name == name }) { // two files may use one scenario name
		name += "+"
	}
	j, err := faults.OpenJournal(path(name), p, s.Resume)
	return s.track(j, p, name, err)
}

func (s *Session) track(j *faults.Journal, p *faults.Player, name string, err error) (*faults.Journal, error) {
	if err == nil {
		s.journals = append(s.journals, journal{j, p.Story.Pos.File, name})
	}
	return j, err
}

// Close closes the journals. It deletes them only if complete is set and no search ended early,
// because resuming one search needs the outcomes of the others too.
func (s *Session) Close(complete bool) (err error) {
	for _, j := range s.journals {
		err = cmp.Or(err, j.Close(complete && !s.unfinished)) // report a full disk once
	}
	s.journals = nil
	return err
}

package faults

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
)

// Journals are the journals of the searches of one command, one for each scenario file.
type Journals struct {
	Dir string
	// Resume continues from the journals that an earlier command has left in Dir.
	Resume bool

	all []scenarioJournal
	// unfinished reports that a time limit or a signal has ended a search.
	unfinished bool
}

type scenarioJournal struct {
	*ScheduleJournal
	scenarioFile, name string
}

// open opens the journal for a search. A second search of the same scenario continues from the first.
func (js *Journals) open(p *Player) (*ScheduleJournal, error) {
	file, name := p.Scenario.Pos.File, p.Scenario.Metadata.Name+"-"+p.Variant
	earlier := slices.IndexFunc(js.all, func(j scenarioJournal) bool { return j.scenarioFile == file })
	if earlier >= 0 {
		old := js.all[earlier]
		js.all, name = slices.Delete(js.all, earlier, earlier+1), old.name
		if err := old.Close(false); err != nil {
			return nil, err
		}
	}
	for slices.ContainsFunc(js.all, func(j scenarioJournal) bool { return j.name == name }) { // two files may use one scenario name
		name += "+"
	}
	path := filepath.Join(js.Dir, "."+name+".journal")
	j, err := OpenJournal(path, p, js.Resume || earlier >= 0)
	if earlier >= 0 && errors.Is(err, ErrOther) { // the controller is nondeterministic, which the search will report
		j, err = OpenJournal(path, p, false)
	}
	if err == nil {
		js.all = append(js.all, scenarioJournal{j, file, name})
	}
	return j, err
}

// keep records that a search has ended early. js may be nil.
func (js *Journals) keep() {
	if js != nil {
		js.unfinished = true
	}
}

// Close closes the journals. It deletes them only if complete is set and no search ended early,
// because resuming one search needs the outcomes of the others too.
func (js *Journals) Close(complete bool) (err error) {
	for _, j := range js.all {
		err = cmp.Or(err, j.Close(complete && !js.unfinished)) // report a full disk once
	}
	js.all = nil
	return err
}

package explore

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/finding/saved"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/search"
)

// A Derived is an edited copy of a scenario with the restart probe, for a caller that chooses its schedules itself.
type Derived struct {
	variation *variation
	edit      func([]byte) ([]byte, error)
	edited    *Start
}

// Derive writes the copy of a scenario to a temporary folder, and loads it. Its findings are added to result.
func (s *Session) Derive(ctx context.Context, start *Start, dir string, edit func([]byte) ([]byte, error), result *Result) (d *Derived, err error) {
	d = &Derived{variation: &variation{Session: s, ctx: ctx, start: start, result: result}, edit: edit}
	d.variation.Scenario, d.variation.Dir = start.Scenario, dir
	if d.variation.Text, err = fs.ReadFile(start.Source.FS, start.Source.Name); err != nil {
		return nil, err
	}
	text, err := d.textFor(dir)
	if err != nil {
		return nil, err
	}
	d.edited, err = d.variation.load(start.Scenario.Metadata.Name, text)
	return d, err
}

// textFor returns the copy as a file in dir has to give it.
func (d *Derived) textFor(dir string) ([]byte, error) {
	there := d.variation.Variations
	there.Dir = dir
	text, err := there.Probed()
	if err != nil {
		return nil, err
	}
	return d.edit(text)
}

// Player returns a player for the copy.
func (d *Derived) Player() (*search.Player, error) {
	return d.variation.Session.Player(d.edited.stoppedBy(d.variation.ctx))
}

// Confirm shrinks, explains and saves a failing schedule, and reports whether it repeats. command finds it again.
func (d *Derived) Confirm(g *search.Guided, command string) (bool, error) {
	one := *d.variation.Session
	one.For = 0
	q := &Query{Start: d.edited, Options: d.variation.Options, MaxJobs: 1, Quiet: true, Saver: derivedSaver{d, command}}
	q.Options.Guided = g
	r, err := one.Search(d.variation.ctx, q)
	d.variation.journals = one.journals
	if r == nil {
		return false, err
	}
	for _, run := range d.variation.Runs(d.edited, r) {
		d.variation.relocate(&run.Result)
		d.variation.result.Runs = append(d.variation.result.Runs, run)
	}
	r.Path = d.variation.Scenario.Pos.File
	d.variation.result.Reports, d.variation.result.Unsaved = append(d.variation.result.Reports, r), errors.Join(d.variation.result.Unsaved, err)
	return len(r.Findings) > 0, nil
}

// A derivedSaver saves the finding of a Derived, with the command that finds it again.
type derivedSaver struct {
	derived *Derived
	command string
}

func (s derivedSaver) Save(running *search.Search, start *Start, f *search.Finding) error {
	f.Account.Search = s.command
	DropTemporaryText(f, s.derived.variation.Dir)
	return s.derived.variation.save(running, start, f)
}

// Keep saves the copy, with a further edit, in the user's cache. It returns the ID of entry, or "" if that fails.
func (d *Derived) Keep(entry *search.Finding, name string, edit func(*yamledit.Document)) string {
	record := d.variation.recordOf(d.variation.start)
	Cache(entry, record.Repository, func(dir string) (saved.Record, error) {
		record.Scenario = filepath.Join(dir, name)
		text, err := d.textFor(dir)
		if err != nil {
			return record, err
		}
		doc, err := yamledit.Parse(text)
		if err != nil {
			return record, err
		}
		edit(doc)
		if text, err = doc.Bytes(); err != nil {
			return record, err
		}
		return record, workload.WriteFile(dir, name, text)
	})
	return IndexedID(entry)
}

// IndexedID returns the ID of a finding if commands can find it by that, and otherwise "".
func IndexedID(f *search.Finding) string {
	if !f.Account.Indexed {
		return ""
	}
	return f.ID
}

package pipeline

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/explore"
)

// A Derivation searches edited copies of a scenario that the user wrote, such as the scenario with one more action. The
// copies are in a temporary folder, so their reports refer to the user's file instead.
type Derivation struct {
	history.Variations

	session  *explore.Session
	original *explore.Seed
	// command finds the findings again.
	command string
}

// Derive returns a Derivation whose copies are written to dir.
func Derive(s *explore.Session, original *explore.Seed, dir, command string) (*Derivation, error) {
	text, err := fs.ReadFile(original.Source.FS, original.Source.Name)
	if err != nil {
		return nil, err
	}
	variations := history.Variations{Scenario: original.Scenario, Text: text, Dir: dir}
	return &Derivation{Variations: variations, session: s, original: original, command: command}, nil
}

// An unloadableError reports that a copy is not a valid scenario.
type unloadableError struct{ error }

// Load writes a copy and loads it.
func (d *Derivation) Load(name string, text []byte) (*explore.Seed, error) {
	file := name + ".yaml"
	if err := history.WriteFile(d.Dir, file, text); err != nil {
		return nil, err
	}
	loaded, err := scenariofiles.LoadAsPlanned(&d.session.Selection, filepath.Join(d.Dir, file))
	if err != nil {
		return nil, unloadableError{err}
	}
	source := scenario.Source{FS: scenario.OnDisk(d.Dir), Name: file, Fixtures: fixtures.FS}
	return &explore.Seed{Scenario: loaded[0], Source: source, Variant: d.original.Variant, Tree: d.original.Tree}, nil
}

// An AddedHistory is the history that a copy adds to the user's scenario. The zero value stands for no history.
type AddedHistory struct {
	// Sentences describe the actions. They open the trigger of each finding.
	Sentences []string
	// Failure is set if the history fails without faults. It identifies the finding.
	Failure *finding.Claim
}

func (a AddedHistory) describe(f *finding.Finding) {
	if a.Failure != nil {
		f.ID, f.Cause, f.Narrative = a.Failure.ID, a.Failure.Cause, a.Sentences
	} else if len(a.Sentences) > 0 {
		f.Narrative = slices.Concat(a.Sentences, f.Narrative)
	}
}

// Search drives the query of the copy start, and saves the findings. If only saving fails, Search returns both a report
// and an error.
func (d *Derivation) Search(ctx context.Context, start *explore.Seed, q *faults.Query, added AddedHistory) (*finding.Report, error) {
	var unsaved error
	q.Found = func(running *faults.Search, f *finding.Finding) {
		unsaved = errors.Join(unsaved, d.save(running, start, added, f))
	}
	r, err := faults.Drive(ctx, q)
	if err != nil {
		return nil, err
	}
	for i := range r.Findings {
		added.describe(&r.Findings[i])
	}
	r.Path = d.Scenario.Pos.File
	return r, unsaved
}

// save saves a finding of the copy start.
func (d *Derivation) save(running *faults.Search, start *explore.Seed, added AddedHistory, f *finding.Finding) error {
	described := *f // the running search knows the finding by its own ID
	added.describe(&described)
	described.Account.Search = d.command
	described.DropTemporaryText(d.Dir)
	err := d.session.Save(running, start, &described)
	described.ID, described.Cause, described.Narrative = f.ID, f.Cause, f.Narrative
	*f = described
	return err
}

// AddTo adds the search of a copy to a result. unsaved is the error that Search has returned with the report.
func (d *Derivation) AddTo(result *explore.SessionResult, derived *explore.Seed, r *finding.Report, unsaved error) {
	result.Reports, result.Unsaved = append(result.Reports, r), errors.Join(result.Unsaved, unsaved)
	for _, run := range d.session.Runs(derived, r) {
		d.relocate(&run.Result)
		result.Runs = append(result.Runs, run)
	}
}

// relocate makes the result of a copy refer to the user's scenario.
func (d *Derivation) relocate(r *report.Result) {
	r.Path = d.Scenario.Pos.File
	finding.DropTemporary(r, d.Dir)
	for i := range r.Checks {
		c := &r.Checks[i]
		for _, own := range d.Scenario.Expect {
			if own.Name == c.Name {
				c.File, c.Line, c.Column = own.Pos.File, own.Pos.Line, own.Pos.Column
			}
		}
	}
}

// Keep saves a copy as a file of the user's cache, and returns the ID of entry, or "" if that fails. render gets the
// Variations for the file's folder, because a copy has relative paths.
func (d *Derivation) Keep(entry *finding.Finding, file string, render func(history.Variations) ([]byte, error)) string {
	record := d.session.RecordOf(d.original)
	explore.Cache(entry, record.Repository, func(dir string) (scenariofiles.FindingRecord, error) {
		there := d.Variations
		there.Dir, record.Scenario = dir, filepath.Join(dir, file)
		text, err := render(there)
		if err != nil {
			return record, err
		}
		return record, history.WriteFile(dir, file, text)
	})
	return explore.IndexedID(entry)
}

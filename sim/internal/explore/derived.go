package explore

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/fixtures"

	"github.com/vmreplay/vmreplay/sim/internal/faults"
	"github.com/vmreplay/vmreplay/sim/internal/finding/saved"
	"github.com/vmreplay/vmreplay/sim/internal/findings"
	"github.com/vmreplay/vmreplay/sim/internal/loop"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/story"
)

// A Derivation searches edited copies of a scenario that the user wrote, such as the scenario with one more action. The
// copies are in a temporary folder, so their reports refer to the user's file instead.
type Derivation struct {
	workload.Variations

	session  *Session
	original *Start
	// command finds the findings again.
	command string
}

// Derive returns a Derivation whose copies are written to dir.
func (s *Session) Derive(original *Start, dir, command string) (*Derivation, error) {
	text, err := fs.ReadFile(original.Source.FS, original.Source.Name)
	if err != nil {
		return nil, err
	}
	variations := workload.Variations{Scenario: original.Scenario, Text: text, Dir: dir}
	return &Derivation{Variations: variations, session: s, original: original, command: command}, nil
}

// An UnloadableError reports that a copy is not a valid scenario.
type UnloadableError struct{ error }

// Load writes a copy and loads it.
func (d *Derivation) Load(name string, text []byte) (*Start, error) {
	file := name + ".yaml"
	if err := workload.WriteFile(d.Dir, file, text); err != nil {
		return nil, err
	}
	loaded, err := d.session.Selection.Load([]string{filepath.Join(d.Dir, file)})
	if err != nil {
		return nil, UnloadableError{err}
	}
	source := story.Source{FS: story.OnDisk(d.Dir), Name: file, Fixtures: fixtures.FS}
	return &Start{Scenario: loaded[0], Source: source, Variant: d.original.Variant, Tree: d.original.Tree}, nil
}

// Player returns a player for a copy, for a caller that chooses the schedules itself.
func (d *Derivation) Player(t *loop.T, derived *Start) (*faults.Player, error) {
	return d.session.Player(t, derived.stoppedBy(t.Context()))
}

// An Addition is the history that a copy adds to the user's scenario. The zero value stands for no history.
type Addition struct {
	// Sentences describe the actions. They open the trigger of each finding.
	Sentences []string
	// Failure is set if the history fails without faults. It identifies the finding.
	Failure *findings.Claim
}

func (a Addition) describe(f *findings.Finding) {
	if a.Failure != nil {
		f.ID, f.Cause, f.Story = a.Failure.ID, a.Failure.Cause, a.Sentences
	} else if len(a.Sentences) > 0 {
		f.Story = slices.Concat(a.Sentences, f.Story)
	}
}

// Search is Session.Search for a copy.
func (d *Derivation) Search(ctx context.Context, q Query, added Addition) (*findings.Report, error) {
	q.Found = func(running *faults.Search, f *findings.Finding) error { return d.save(running, q.Start, added, f) }
	r, err := d.session.Search(ctx, &q)
	if r == nil {
		return nil, err
	}
	for i := range r.Findings {
		added.describe(&r.Findings[i])
	}
	r.Path = d.Scenario.Pos.File
	return r, err
}

// save saves a finding of the copy start.
func (d *Derivation) save(running *faults.Search, start *Start, added Addition, f *findings.Finding) error {
	described := *f // the running search knows the finding by its own ID
	added.describe(&described)
	described.Account.Search = d.command
	findings.DropTemporaryText(&described, d.Dir)
	err := d.session.save(running, start, &described)
	described.ID, described.Cause, described.Story = f.ID, f.Cause, f.Story
	*f = described
	return err
}

// AddTo adds the search of a copy to a result. unsaved is the error that Search has returned with the report.
func (d *Derivation) AddTo(result *Result, derived *Start, r *findings.Report, unsaved error) {
	result.Reports, result.Unsaved = append(result.Reports, r), errors.Join(result.Unsaved, unsaved)
	for _, run := range d.session.Runs(derived, r) {
		d.relocate(&run.Result)
		result.Runs = append(result.Runs, run)
	}
}

// relocate makes the result of a copy refer to the user's scenario.
func (d *Derivation) relocate(r *report.Result) {
	r.Path = d.Scenario.Pos.File
	findings.DropTemporary(r, d.Dir)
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
func (d *Derivation) Keep(entry *findings.Finding, file string, render func(workload.Variations) ([]byte, error)) string {
	record := d.session.recordOf(d.original)
	Cache(entry, record.Repository, func(dir string) (saved.Record, error) {
		there := d.Variations
		there.Dir, record.Scenario = dir, filepath.Join(dir, file)
		text, err := render(there)
		if err != nil {
			return record, err
		}
		return record, workload.WriteFile(dir, file, text)
	})
	return IndexedID(entry)
}

// IndexedID returns the ID of a finding if commands can find it by that, and otherwise "".
func IndexedID(f *findings.Finding) string {
	if !f.Account.Indexed {
		return ""
	}
	return f.ID
}

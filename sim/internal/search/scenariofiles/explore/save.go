package explore

import (
	"os"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// Save writes a finding to Out, or else to the user's cache, and indexes it. Only a failure to write to Out is
// an error.
func (s *Session) Save(running *faults.Search, start *Seed, f *finding.Finding) error {
	running.Quote(f)
	s.DropEditedSource(f)
	record := s.RecordOf(start)
	f.SetRealFlags(s.Selection.Trees.RealChoice().Flags())
	if s.Out != "" {
		if err := running.Write(f, start.Source, s.Out); err != nil {
			return err
		}
		record.Scenario = f.File
		Index(f, record)
		return nil
	}
	Cache(f, record.Repository, func(dir string) (scenariofiles.FindingRecord, error) {
		err := running.Write(f, start.Source, dir)
		record.Scenario = f.File
		return record, err
	})
	return nil
}

// RecordOf returns how to replay a scenario that is derived from start, without its file.
func (s *Session) RecordOf(start *Seed) scenariofiles.FindingRecord {
	record := scenariofiles.FindingRecord{Repository: render.RepositoryRoot("."), Variant: start.Variant, CRDs: s.Selection.CRDs, Trees: scenariofiles.TreesOf(&s.Selection.Trees)}
	if p, err := scenariofiles.Project(s.Selection.ProjectDir); err == nil { // the search has read the same file
		record.Project = p.Path
	}
	return record
}

// Cache saves a finding in the user's cache and indexes it. write puts its files into dir. The finding does not
// keep their paths, because reports do not depend on the machine. If saving fails, the finding gets a note.
func Cache(f *finding.Finding, repository string, write func(dir string) (scenariofiles.FindingRecord, error)) {
	var record scenariofiles.FindingRecord
	dir, err := scenariofiles.NewFindingFolder(repository, f.ID)
	if err == nil {
		record, err = write(dir)
	}
	if f.File, f.Replay = "", ""; err != nil {
		f.Notes = append(f.Notes, "not saved, so add --save to replay it: "+err.Error())
		return
	}
	Index(f, record)
}

// IndexedID returns the ID of a finding if commands can find it by that, and otherwise "".
func IndexedID(f *finding.Finding) string {
	if !f.Account.Indexed {
		return ""
	}
	return f.ID
}

// Index lets commands find a saved finding by its ID. If that fails, they still find its file.
func Index(f *finding.Finding, record scenariofiles.FindingRecord) {
	record.ID, record.Title, record.Source = f.ID, f.Summary(), f.Account.Source
	f.Account.Indexed = scenariofiles.AddRecord(record) == nil
}

// DropEditedSource removes the source lines of a finding if their file was edited after the search began.
func (s *Session) DropEditedSource(f *finding.Finding) {
	source := f.Account.Source
	if source == nil || len(source.Lines) == 0 || s.prepared.IsZero() {
		return
	}
	if info, err := os.Stat(source.File); err == nil && info.ModTime().After(s.prepared) {
		source.Lines, f.Notes = nil, append(f.Notes, render.OutdatedSource)
	}
}

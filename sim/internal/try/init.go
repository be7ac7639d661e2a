package try

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/baseline"
	"github.com/vmreplay/vmreplay/sim/internal/plan"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/project"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
)

const baselineFile = "baseline.yaml"

// Init sets up a repository: it writes or updates vmreplay.yaml and, in folder, the scenarios with
// their learned checks and an empty baseline.
func Init(ctx context.Context, o *Options, folder string) (*Setup, error) {
	s, err := openBest(ctx, o, folder)
	if err != nil {
		return nil, err
	}
	defer s.close()
	unlearned := s.runGenerated(0)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if unlearned != nil {
		s.notify(Warning, "the operator did not run, so new scenarios lack their learned checks; run vmreplay init again once it does", unlearned.Error())
		if err := s.exportUnlearned(); err != nil {
			return nil, err
		}
	}
	known := filepath.Join(s.files.keep, baselineFile)
	if err := errors.Join(s.writeProject(), s.relocateFindings(), createIfMissing(known, baseline.Empty)); err != nil {
		return nil, err
	}
	s.notifyf(Wrote, "%s, the scenarios in %s, and %s", s.projectPath(), scenariosIn(s.files.keep), known)
	return s.setup(known), errors.Join(s.findings.unsaved, s.reportStubs())
}

// exportUnlearned saves the scenarios that have no file yet. Existing files keep the checks that
// an earlier session learned.
func (s *session) exportUnlearned() error {
	for _, sc := range workload.All(s.operator) {
		if was, _ := originOf(filepath.Join(scenariosIn(s.files.keep), sc.Name+".yaml")); was != absent || sc.Redundant() || sc.Sample.Base != nil {
			continue
		}
		if err := s.exportScenario(sc); err != nil {
			return err
		}
	}
	return nil
}

// restoreScenariosFolder recreates the folder of generated scenarios if the project lists it. The
// project would otherwise be invalid after the user has deleted the folder to start over.
func restoreScenariosFolder(dir, folder string) {
	path, _ := project.Locate(dir) // loading the project reports every error
	text, _ := os.ReadFile(path)
	for _, name := range []string{scenariosFolder, formerScenariosFolder} {
		if bytes.Contains(text, []byte(filepath.ToSlash(filepath.Join(folder, name)))) {
			_ = os.MkdirAll(filepath.Join(dir, folder, name), 0o755)
		}
	}
}

// relocateFindings makes the unedited saved findings use the same CRDs as the scenarios. Those that
// try --keep saved before init refer to a copy, which would become outdated.
func (s *session) relocateFindings() error {
	for _, path := range plan.SavedFindings(&project.File{Findings: s.files.found}) {
		if was, _ := originOf(path); was != generated {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		_, body, _ := bytes.Cut(text, []byte("\n"))
		doc, err := s.relocate(body, path)
		if err == nil {
			body, err = doc.Bytes()
		}
		if err == nil {
			_, err = s.export(path, body)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// createIfMissing writes a file that does not exist or is empty.
func createIfMissing(path, text string) error {
	if info, err := os.Stat(path); err == nil && info.Size() > 0 {
		return nil
	}
	if err := wholefile.Folder(filepath.Dir(path)); err != nil {
		return err
	}
	return wholefile.Replace(path, []byte(text))
}

package try

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/baseline"
	"github.com/vmreplay/vmreplay/sim/internal/workload"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
)

const baselineFile = "baseline.yaml"

// Init sets up a repository: it writes or updates vmreplay.yaml and, in folder, the scenarios with
// their learned checks and an empty baseline.
func Init(ctx context.Context, o *Options, folder string) (*Setup, error) {
	s, err := open(ctx, o, folder)
	if err != nil {
		return nil, err
	}
	defer s.close()
	unlearned := s.runGenerated()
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
	if err := errors.Join(s.writeProject(), createIfMissing(known, baseline.Empty)); err != nil {
		return nil, err
	}
	s.notifyf(Wrote, "%s, the scenarios in %s, and %s", s.projectPath(), scenariosIn(s.files.keep), known)
	return s.setup(known), s.findings.unsaved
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

func createIfMissing(path, text string) error {
	if was, err := originOf(path); err != nil || was != absent {
		return err
	}
	if err := wholefile.Folder(filepath.Dir(path)); err != nil {
		return err
	}
	return wholefile.Replace(path, []byte(text))
}

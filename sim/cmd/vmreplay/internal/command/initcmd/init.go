package initcmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
)

// Init sets up a repository. It learns the scenarios of the operator as Try does, and writes or updates vmreplay.yaml and,
// in folder, the scenarios with their learned checks and an empty baseline.
// failed are the runs of those scenarios that do not pass.
func Init(ctx context.Context, o *pipeline.Options, folder string) (_ *InitSetup, failed []report.Result, _ error) {
	p, err := pipeline.OpenBest(ctx, o, pipeline.Role{InitFolder: folder})
	if err != nil {
		return nil, nil, err
	}
	defer p.Close()
	installer := &workspace.Installer{Subject: p.Subject, Folders: p.Folders, Installation: o.Choice.Installation}
	if ctx.Err() == nil && p.Subject.Tree == nil { // learning takes minutes, and its scenarios are useless without the project file
		if err := installer.WriteProject(); err != nil {
			return nil, nil, err
		}
	}
	unlearned := pipeline.CreateAndSearch(p, 0)
	if ctx.Err() != nil {
		if len(p.Folders.Exported) > 0 {
			return nil, nil, errors.Join(ctx.Err(), installer.WriteProject())
		}
		return nil, nil, ctx.Err()
	}
	if unlearned != nil {
		if err := installer.ExportUnlearned(); err != nil {
			return nil, nil, err
		}
	}
	p.Usage.Report()
	known := filepath.Join(p.Folders.Keep, workspace.BaselineFile)
	if err := errors.Join(installer.WriteProject(), installer.RelocateFindings(), workspace.CreateIfMissing(known, finding.EmptyBaseline)); err != nil {
		return nil, nil, err
	}
	p.Log.Notifyf(render.Wrote, "%s, the scenarios in %s, and %s", p.Subject.ProjectPath(), workspace.ScenariosIn(p.Folders.Keep), known)
	if err := errors.Join(p.Triage.Findings.Unsaved, p.Chooser.Store(!o.Write), p.Stubs.Report()); err != nil {
		return nil, nil, err
	}
	const lacksChecks = "the operator did not run, so new scenarios lack their learned checks; run vmreplay init again once it does"
	if unlearned != nil && !p.Subject.Started {
		return nil, nil, fmt.Errorf("%w\n%s", unlearned, lacksChecks)
	} else if unlearned != nil { // the program starts, so its scenarios can pass
		p.Log.Notify(render.Warning, lacksChecks, unlearned.Error())
	}
	failed, err = verifyScenarios(ctx, p)
	return setupOf(p, known), failed, err
}

// Package initialize wires up "vmreplay init", which learns the scenarios of an operator as try does, and saves them in
// the repository together with a project file.
package initialize

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/campaign/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/campaign/strategy"
	"github.com/vmreplay/vmreplay/sim/internal/finding/notice"
	"github.com/vmreplay/vmreplay/sim/internal/findings/baseline"
	"github.com/vmreplay/vmreplay/sim/internal/subject/workspace"
)

// Run sets up a repository: it writes or updates vmreplay.yaml and, in folder, the scenarios with
// their learned checks and an empty baseline.
func Run(ctx context.Context, o *pipeline.Options, folder string) (*Setup, error) {
	p, err := pipeline.OpenBest(ctx, o, pipeline.Role{InitFolder: folder})
	if err != nil {
		return nil, err
	}
	defer p.Close()
	installer := &workspace.Installer{Subject: p.Subject, Folders: p.Folders, Installation: o.Choice.Installation}
	unlearned := strategy.CreateAndSearch(p, 0)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if unlearned != nil {
		p.Log.Notify(notice.Warning, "the operator did not run, so new scenarios lack their learned checks; run vmreplay init again once it does", unlearned.Error())
		if err := installer.ExportUnlearned(); err != nil {
			return nil, err
		}
	}
	p.Usage.Report()
	known := filepath.Join(p.Folders.Keep, workspace.BaselineFile)
	if err := errors.Join(installer.WriteProject(), installer.RelocateFindings(), workspace.CreateIfMissing(known, baseline.Empty)); err != nil {
		return nil, err
	}
	p.Log.Notifyf(notice.Wrote, "%s, the scenarios in %s, and %s", p.Subject.ProjectPath(), workspace.ScenariosIn(p.Folders.Keep), known)
	return setupOf(p, known), errors.Join(p.Triage.Findings.Unsaved, p.Chooser.Store(!o.Write), p.Stubs.Report())
}

package pipeline

import (
	"context"

	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/ask"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/stop"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
	"github.com/vmreplay/vmreplay/sim/internal/util/yamledit"
)

// A Pipeline holds the stages that test one revision of an operator with one installation. It has no logic of its
// own: the tasks of a command call the stages.
type Pipeline struct {
	*campaign.Stages
	Options *Options
	Loop    *loop.Loop
	Usage   *ask.AnswerUsage

	// The tasks that run the operator.
	FaultFree    *campaign.FaultFree
	Learner      *campaign.Learner
	Searcher     *campaign.Searcher
	Histories    *campaign.Histories
	ProjectFiles *campaign.ProjectFiles
	Pack         *campaign.PackScenarios

	role Role
	// takeovers counts the runs that have tested the upgrade from a release.
	takeovers int
}

// A Role says what a command needs a pipeline for. The zero value is the role of try.
type Role struct {
	// InitFolder is the folder within the repository that init sets up, or "" for other commands.
	InitFolder string
	// Clock is the clock of the command, if another pipeline has already started it.
	Clock *campaign.Clock
	// Quiet withholds every finding. Decide, if set, is asked about each failure before it joins the findings.
	Quiet  bool
	Decide func(triage.Arrival) triage.Decision

	// target is set by Follow, and memory by Remember.
	target *ReportTarget
	memory *setup.Memory
}

// A ReportTarget narrows a pipeline to the failure of a bug report.
type ReportTarget struct {
	// Amendment adds the failure's symptom to every scenario.
	Amendment yamledit.Amendment
	// Command is the user's own command line, which finds the failure again.
	Command string
	// Decide drops the other failures. It replaces Role.Decide.
	Decide func(triage.Arrival) triage.Decision
}

// Open discovers the operator, prepares the files of its runs, and connects the stages. It builds nothing. The caller
// must close the pipeline.
func Open(ctx context.Context, o *Options, role Role) (*Pipeline, error) {
	if role.Clock == nil {
		role.Clock = campaign.NewClock(o.Search.For)
	}
	log := &render.Log{OnNotice: o.OnNotice, OnFinding: o.OnFinding}
	p := &Pipeline{Stages: &campaign.Stages{Log: log, Scope: stop.NewScope(ctx), Clock: role.Clock, Settings: o.Search}, Options: o, role: role}
	if err := p.openSubject(); err != nil {
		return nil, err
	}
	if err := p.Scratch.Create(); err != nil {
		return nil, err
	}
	p.connect()
	if role.target != nil {
		p.Follow(role.target)
	}
	p.Chooser.Restore()
	p.Subject.AddForeignKinds()
	o.Choice.Focus.Apply(p.Subject.Operator)
	if err := p.Scratch.WriteInputs(); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// openSubject discovers the operator, and applies the user's project file and flags to it.
func (p *Pipeline) openSubject() error {
	o, log, initFolder := p.Options, p.Log, p.role.InitFolder
	subject := &setup.OperatorUnderTest{Log: log, Scope: p.Scope, Progress: o.BuildProgress, Choice: o.Choice, Installing: initFolder != ""}
	subject.Selected = setup.SampleSelection{Kinds: o.Choice.Kinds, Scenarios: o.Scenarios}
	subject.Storing = subject.Installing || o.Write
	p.Subject = subject
	p.Guesses = &setup.Guesses{Log: log, Subject: subject}
	p.Stubs = &setup.Stubs{Log: log, Subject: subject, Write: o.Write}
	p.Permissions = &setup.Permissions{Log: log, Subject: subject, Mode: o.RBAC, ListUnused: o.UnusedPermissions}
	p.Scratch = &setup.RunFolder{Scope: p.Scope, Subject: subject, Isolation: o.Search.Selection.Trees.Isolation}
	p.Folders = &workspace.Folders{Log: log, Subject: subject, Permissions: p.Permissions, Scratch: p.Scratch}

	if err := subject.Find(o.Dir, initFolder); err != nil {
		return err
	}
	mask.AddRepository(subject.Operator.Dir)
	if err := p.Folders.Choose(o.Keep, o.Search.Out, initFolder); err != nil {
		return err
	}
	if o.Search.Saves {
		if err := p.Folders.ChooseUsual(); err != nil {
			return err
		}
	}
	if err := subject.ApplyProject(p.Folders.Keep); err != nil {
		return err
	}
	subject.Introduce()
	return p.Permissions.Choose()
}

// connect creates the stages that run the operator. Each depends only on those before it.
func (p *Pipeline) connect() {
	settings, log, scope, subject := p.Options.Search, p.Log, p.Scope, p.Subject
	session := campaign.NewSession(settings, p.Scratch.Dir)
	p.Triage = &triage.Triage{
		Log: log, Scope: scope, Workspace: workspace.Output{Folders: p.Folders, Settings: settings}, TempDir: p.Scratch.Dir,
		Findings: &triage.Findings{Set: finding.Set{Baseline: settings.Options.Baseline}},
		Layout:   settings.Layout, FailOn: settings.FailOn, Command: p.Options.command(), Quiet: p.role.Quiet, Decide: p.role.Decide,
	}
	p.Loop = &loop.Loop{Jobs: session.Jobs}
	p.Runner = &setup.CaseSettings{T: settings.T, Reports: &settings.Reports, Seed: session.Seed, ListsGrants: p.Permissions.ListUnused, Memory: p.role.memory}
	p.Loader = &setup.Loader{Log: log, Scope: scope, Subject: subject, Scratch: p.Scratch, Runner: p.Runner}
	p.Repairer = &setup.Repairer{Log: log, Subject: subject, Guesses: p.Guesses, Stubs: p.Stubs}
	p.Chooser = &setup.Chooser{Log: log, Scope: scope, Subject: subject, Guesses: p.Guesses, Repairer: p.Repairer, Loader: p.Loader, Permissions: p.Permissions}
	p.Asker = &ask.Asker{Log: log, Subject: subject, Guesses: p.Guesses, Loader: p.Loader}
	p.Usage = &ask.AnswerUsage{Log: log, Subject: subject}
	p.Coverage = &campaign.CoverageTotal{Log: log, Subject: subject, Loader: p.Loader}
	p.FaultFree = &campaign.FaultFree{Stages: p.Stages}
	p.Learner = &campaign.Learner{Stages: p.Stages, FaultFree: p.FaultFree}
	p.Searcher = &campaign.Searcher{Stages: p.Stages, FaultFree: p.FaultFree, Learner: p.Learner, Session: session, Budget: settings.Options.Budget}
	p.Histories = &campaign.Histories{Stages: p.Stages, FaultFree: p.FaultFree, Count: settings.Histories, Names: action.Names{}}
	p.Pack = &campaign.PackScenarios{Stages: p.Stages, Searcher: p.Searcher}
	p.ProjectFiles = &campaign.ProjectFiles{Stages: p.Stages, Searcher: p.Searcher}
}

// Follow narrows the pipeline to a target. A pipeline with another installation inherits the target.
func (p *Pipeline) Follow(target *ReportTarget) {
	p.role.target = target
	p.Scratch.Amendment, p.Runner.NeedsStacks = target.Amendment, true
	p.Triage.Command, p.Triage.Decide, p.Triage.FollowsReport = triage.Command{Start: target.Command}, target.Decide, true
}

// Remember lets the pipeline take the results of runs from m. A pipeline with another installation inherits m.
func (p *Pipeline) Remember(m *setup.Memory) { p.role.memory, p.Runner.Memory = m, m }

// OpenQuietly opens another pipeline with the same role, which prints no notices.
func (p *Pipeline) OpenQuietly(dir string, choice discover.Options) (*Pipeline, error) {
	options := *p.Options
	options.Dir, options.Choice, options.OnNotice = dir, choice, nil
	return Open(p.Scope.Context(), &options, p.role)
}

// Build builds the operator while the clock is paused. Without a time limit, the first run builds it instead. That
// run also reports an error of the build.
func (p *Pipeline) Build() {
	if p.Clock.Limit > 0 && p.Chooser.Err == nil {
		p.Clock.Pause(func() { p.Chooser.Err = p.Loader.Build() })
	}
}

// CloseJournals closes the journals of the searches. It deletes them if complete is set and no search ended early.
func (p *Pipeline) CloseJournals(complete bool) error { return p.Searcher.Session.Close(complete) }

// Close ends the operator's processes, and removes the temporary files.
func (p *Pipeline) Close() {
	p.Scratch.Close()
}

package pipeline

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/guess"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/triage"
)

// OpenForSetups opens a pipeline that only gets the operator running for some kinds, and has no findings.
func OpenForSetups(ctx context.Context, o *Options, kinds []string) (*Pipeline, error) {
	settings := *o.Search
	settings.Out, settings.For, settings.Resume, settings.Seed, settings.Reports.Files = "", 0, false, 1, nil
	own := &Options{Dir: o.Dir, Choice: o.Choice, RBAC: o.RBAC, Search: &settings, BuildProgress: o.BuildProgress, OnNotice: o.OnNotice}
	own.Choice.Kinds, own.Choice.UsualSamples, own.Choice.Focus = kinds, true, discover.Focus{}
	role := Role{Decide: func(triage.Arrival) triage.Decision { return triage.Drop }}
	p, err := Open(ctx, own, role)
	if err != nil && len(kinds) > 0 { // discovery refuses a kind without a sample, but a scenario may write out its object
		own.Choice.Kinds = nil
		return Open(ctx, own, role)
	}
	return p, err
}

// Setups returns the stage that prepares the operator for scenarios with given.operator.
func (p *Pipeline) Setups() setup.Setups { return setup.Setups{Chooser: p.Chooser} }

// WriteSetups builds the operator, gets it running for some kinds, and writes their setups into dir. If the operator does not
// start, it asks a question but does not fail, because a scenario may test just that.
func WriteSetups(ctx context.Context, o *Options, kinds []string, dir string) (*setup.OperatorUnderTest, error) {
	p, err := OpenForSetups(ctx, o, kinds)
	if err != nil {
		return nil, err
	}
	probed := slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool { return p.Setups().Spelling(kind) == "" })
	if len(kinds) == 0 {
		probed = []string{""} // any sample
	}
	if len(probed) > 0 {
		if p, err = p.WithBestInstallation(0); err != nil {
			return nil, err
		}
	}
	defer p.Close()
	err = p.DoAll(func(t *loop.T) {
		for _, kind := range probed {
			sample := p.Setups().Probe(kind)
			if sample == nil {
				return
			}
			a, err := p.Setups().Settle(t, sample)
			if !t.Check(err) {
				return
			}
			if a.Stage == guess.Exits {
				p.Asker.Ask(t, sample, &a)
			}
		}
	})
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}
	return p.Subject, p.Setups().Write(dir, kinds)
}

// SketchSetups is WriteSetups without a build. The setups lack what only a run shows, such as the CRDs of dependencies.
func SketchSetups(ctx context.Context, o *Options, kinds []string, dir string) (*setup.OperatorUnderTest, error) {
	p, err := OpenForSetups(ctx, o, kinds)
	if err != nil {
		return nil, err
	}
	defer p.Close()
	for _, kind := range kinds {
		if sample := p.Setups().Sample(kind); sample != nil {
			p.Setups().Recall(sample)
		}
	}
	return p.Subject, p.Setups().Write(dir, kinds)
}

// prepareProjectFiles writes the setups that the project's scenarios need. Another pipeline does that, so that the scenarios
// get none of the objects that this search has guessed.
func (p *Pipeline) prepareProjectFiles() error {
	kinds, needed := scenariofiles.OperatorKinds(scenariofiles.ScenariosOf(p.Subject.Project, p.Subject.Operator.Dir))
	if !needed || len(p.Options.Scenarios) > 0 {
		return nil
	}
	quiet := *p.Options
	quiet.OnNotice, p.ProjectFiles.Setups = nil, filepath.Join(p.Scratch.Dir, "setups")
	_, err := WriteSetups(p.Scope.Context(), &quiet, kinds, p.ProjectFiles.Setups)
	return err
}

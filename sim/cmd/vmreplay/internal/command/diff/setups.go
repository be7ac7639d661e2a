package diff

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
)

// writeSetups gets the operator of each revision running, if some scenario in paths has given.operator.
func (p *pair) writeSetups(ctx context.Context, c *WorkingChange, paths []string) error {
	kinds, needed := scenariofiles.OperatorKinds(paths)
	if !needed {
		return nil
	}
	temp, err := os.MkdirTemp("", "vmreplay-setups")
	if err != nil {
		return err
	}
	p.closers = append(p.closers, func() { _ = os.RemoveAll(temp) }) // a leftover temporary folder changes no result
	p.head.setups, p.base.setups = filepath.Join(temp, "head"), filepath.Join(temp, "base")
	o := *c.Options
	if o.OnNotice = nil; c.Tree != nil {
		o.Dir = c.Tree.Tree.Dir
	}
	head, err := pipeline.WriteSetups(ctx, &o, kinds, p.head.setups)
	if err != nil {
		return err
	}
	if o.Dir = p.files.Path(head.Operator.Dir); p.base.operator != nil {
		o.Choice = p.base.operator.Options.Choice
	}
	if head.HasStoredChoices() { // the guesses are part of the test, so both revisions get the same ones
		guesses := filepath.Join(o.Dir, setup.GuessesFile)
		if err := errors.Join(os.RemoveAll(guesses), setup.CopyFile(head.GuessesPath(), guesses)); err != nil {
			return err
		}
	}
	if _, err := pipeline.WriteSetups(ctx, &o, kinds, p.base.setups); err != nil {
		return fmt.Errorf("cannot run the operator of %s:\n%s\nName a base that builds", c.Base, p.files.Relative(err.Error()))
	}
	for _, s := range []*side{&p.head, &p.base} {
		// Both sides plan with the working tree's setups, so that a scenario which the base rejects does not stop the others.
		if s.selection.Setups = p.head.setups; s.operator != nil {
			s.selection.Trees.File = filepath.Join(s.setups, setup.TreesFile)
		}
	}
	return nil
}

// withOwnSetups returns a scenario that has given.operator with the CRDs, the installation and the samples of this revision.
func (s *side) withOwnSetups(loaded *run.LoadedScenario) (*run.LoadedScenario, error) {
	if s.setups == s.selection.Setups {
		return loaded, nil
	}
	from := s.selection.CodeSource
	from.Setups = s.setups
	own, err := from.Load([]string{loaded.Pos.File})
	if err != nil {
		return nil, err
	}
	sc := *loaded.Scenario
	sc.Given, sc.Timeline = own[0].Given, own[0].Timeline
	return own[0].Simulator().Compile(&sc)
}

package fake

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/search/loop"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Run writes a fake of each function that names lists. Without names, it runs the samples, and chooses the functions
// whose calls nothing answers.
func Run(ctx context.Context, o *pipeline.Options, names []string) error {
	open := pipeline.OpenBest
	if len(names) > 0 { // nothing has to be built
		open = pipeline.Open
	}
	p, err := open(ctx, o, pipeline.Role{})
	if err != nil {
		return err
	}
	defer p.Close()
	var calls []unansweredCall
	if len(names) == 0 {
		err := p.DoAll(func(t *loop.T) {
			var err error
			calls, err = unansweredCalls(t, p)
			t.Check(err)
		})
		if err != nil {
			return err
		}
		if len(calls) == 0 {
			p.Log.Notify(render.Done, "the samples leave no call unanswered; to replace a function anyway, name it with --function")
			return nil
		}
	}
	program, err := loadOperator(ctx, p)
	if err != nil {
		return err
	}
	functions, err := choose(program, names, calls, p.Log)
	if err != nil {
		return err
	}
	changes, err := program.Write(functions)
	for _, change := range changes {
		announce(p.Log, change)
	}
	if err == nil {
		p.Log.Notify(render.Next, "make the fakes answer as the application would, then run vmreplay try; see docs/guides/fakes.md#faking-functions")
	}
	return err
}

// unansweredCalls prepares each sample, and runs it once more without the replies that preparation has guessed.
func unansweredCalls(t *loop.T, p *pipeline.Pipeline) (calls []unansweredCall, _ error) {
	operator := p.Subject.Operator
	for i := range operator.Samples {
		if _, err := p.Chooser.ChooseSample(t, &operator.Samples[i]); err != nil {
			return nil, err
		}
	}
	for _, key := range []string{"systems", "applications", "exec", "logs"} {
		delete(operator.Stubs, key)
	}
	for _, sc := range p.Subject.Creations() {
		r, err := p.Loader.Inspect(t, sc)
		if err != nil {
			return nil, err
		}
		if r != nil && r.Detail != "" {
			return nil, fmt.Errorf("%s: %s", sc.Name, r.Detail)
		} else if r != nil {
			calls = append(calls, unansweredIn(r.Trace, r.Advice)...)
		}
	}
	if len(p.Subject.Creations()) == 0 {
		return nil, errors.New("expected a sample that runs, found none: name the functions to replace with --function")
	}
	return blockingCalls(calls, p.Subject.Code().Report(nil, nil).Files), p.Scope.Context().Err()
}

// loadOperator type-checks the operator and its companions.
func loadOperator(ctx context.Context, p *pipeline.Pipeline) (*typedModule, error) {
	var folders []string
	programs := p.Subject.Programs("")
	for _, program := range programs {
		folders = append(folders, filepath.Join(p.Subject.Operator.Dir, program.Package))
	}
	return loadModule(ctx, p.Subject.Module(), programs[0].Flags, folders...)
}

func choose(program *typedModule, names []string, calls []unansweredCall, log *render.Log) ([]*fakeable, error) {
	functions, left := program.Choose(calls)
	for _, why := range left {
		log.Notify(render.Skipped, why)
	}
	for _, name := range names {
		f, err := program.Named(name)
		if err != nil {
			return nil, fmt.Errorf("--function: %w", err)
		}
		functions = append(functions, f)
	}
	if len(functions) == 0 {
		return nil, errors.New("expected a function that only talks to the application, found none: name one with --function, or see docs/guides/fakes.md")
	}
	return functions, nil
}

func announce(log *render.Log, change fileUpdate) {
	path := userfile.Relative(change.Path)
	var added []string
	for _, f := range change.Added {
		added = append(added, fmt.Sprintf("%s (%s)", f, f.Position()))
	}
	if len(added) > 0 {
		log.Notify(render.Wrote, fmt.Sprintf("%s in %s:", render.Plural(len(added), "fake"), path), added...)
	}
	for _, f := range change.Kept {
		log.Notifyf(render.Kept, "the fake of %s in %s", f, path)
	}
}

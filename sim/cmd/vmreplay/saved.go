package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/operator/isolation"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

// A suiteCommand is what a command for scenarios does with the things that vmreplay test has saved.
type suiteCommand struct {
	// flags lists the flags that apply to these things, besides --build-flag.
	flags []string
	race  func(namedRace) error
	// test gets one test of a trace. It is nil if the command takes no trace.
	test func(*plainrun.ChosenTest, launch.Options) error
}

// takesSaved makes a command do something else if its only argument names the finding of a suite, or a trace. s holds the
// values of --build-flag.
func (a *app) takesSaved(c *cobra.Command, s *scenario.Selection, instead suiteCommand) {
	var testName string
	if instead.test != nil {
		c.Flags().StringVar(&testName, "test", "", "for a trace of vmreplay test: the `NAME` of a test or spec, or a part of it (default: the first that failed)")
	}
	usual := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		arg, err := onlyArgument(c, args)
		if err != nil {
			return err
		}
		isTakenTrace := arg.Kind == saved.Trace && instead.test != nil
		if arg.Kind != saved.SuiteFinding && !isTakenTrace {
			return usual(c, args)
		}
		if flag := otherFlag(c, append([]string{"build-flag", "test"}, instead.flags...)); flag != "" {
			return arg.RefuseFlag(flag)
		}
		err = instead.run(arg, testName, a.suiteBuild(s))
		if errors.Is(err, context.Canceled) {
			return a.stopped("interrupted")
		}
		return err
	}
}

// onlyArgument resolves the argument of a command. It returns an empty path unless there is exactly one.
func onlyArgument(c *cobra.Command, args []string) (saved.Argument, error) {
	needsTrace := c.Flags().Changed("test")
	switch {
	case needsTrace && len(args) != 1:
		return saved.Argument{}, fmt.Errorf("--test: expected one trace, found %d arguments: pass the trace that vmreplay test has printed", len(args))
	case len(args) != 1:
		return saved.Argument{Kind: saved.Path}, nil
	}
	arg, err := saved.Resolve(args[0])
	if err != nil || !needsTrace {
		return arg, err
	}
	if err := saved.OnlyTrace.Check(arg); err != nil {
		return arg, fmt.Errorf("--test: %w, or remove the flag", err)
	}
	return arg, nil
}

func (s suiteCommand) run(arg saved.Argument, testName string, build launch.Options) error {
	if arg.Kind == saved.SuiteFinding {
		return s.race(namedRace{arg.Race, arg.Text, build})
	}
	test, err := arg.Traced.Choose(testName)
	if err != nil {
		return err
	}
	return s.test(test, build)
}

// otherFlag returns the name of a given flag that is not listed, or "". --allow-programs applies to every run.
func otherFlag(c *cobra.Command, listed []string) (name string) {
	c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && flag.Name != isolation.ConsentFlag && !slices.Contains(listed, flag.Name) {
			name = flag.Name
		}
	})
	return name
}

func (a *app) suiteBuild(s *scenario.Selection) launch.Options {
	return launch.Options{Streams: a.streams(), Env: a.scratch.UserEnviron(), Args: s.Trees.BuildFlags}
}

package testcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/saved"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
)

// A SuiteCommand is what a command for scenarios does with the things that vmreplay test has saved.
type SuiteCommand struct {
	// Flags lists the flags that apply to these things, besides --build-flag.
	Flags []string
	Race  func(NamedRace) error
	// Test gets one test of a trace. It is nil if the command takes no trace.
	Test func(*plainrun.ChosenTest, launch.Options) error
}

// TakesSaved makes a command do something else if its only argument names the finding of a suite, or a trace. s holds the
// values of --build-flag.
func TakesSaved(a *cli.App, c *cobra.Command, s *scenariofiles.Selection, instead SuiteCommand) {
	var testName string
	if instead.Test != nil {
		c.Flags().StringVar(&testName, "test", "", "for a trace of vmreplay test: the `NAME` of a test or spec, or a part of it (default: the first that failed)")
	}
	usual := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		arg, err := onlyArgument(c, args)
		if err != nil {
			return err
		}
		isTakenTrace := arg.Kind == saved.Trace && instead.Test != nil
		if arg.Kind != saved.SuiteFinding && !isTakenTrace {
			return usual(c, args)
		}
		if flag := cli.OtherFlag(c, append([]string{"build-flag", "test"}, instead.Flags...)); flag != "" {
			return arg.RefuseFlag(flag)
		}
		err = instead.run(arg, testName, SuiteBuild(a, s))
		if errors.Is(err, context.Canceled) {
			return a.Stopped("interrupted")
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

func (s SuiteCommand) run(arg saved.Argument, testName string, build launch.Options) error {
	if arg.Kind == saved.SuiteFinding {
		return s.Race(NamedRace{arg.Race, arg.Text, build})
	}
	test, err := arg.Traced.Choose(testName)
	if err != nil {
		return err
	}
	return s.Test(test, build)
}

// SuiteBuild returns the options with which a command builds a suite again.
func SuiteBuild(a *cli.App, s *scenariofiles.Selection) launch.Options {
	return launch.Options{Streams: StreamsOf(a), Env: a.Scratch.UserEnviron(), Args: s.Trees.BuildFlags}
}

package testcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/terminal"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/environment"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/host"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// Command returns vmreplay test.
func Command(a *cli.App) *cobra.Command {
	var o gotest.Options
	var date string
	var flags suiteFlags
	c := &cobra.Command{
		Use:   "test [PACKAGES] [GO TEST FLAGS] [-- COMMAND...]",
		Short: "run envtest suites and other Go tests unchanged, in virtual time",
		Long: `Stands in for go test. Each package that uses envtest runs against a simulated API server
in virtual time, without kube-apiserver, etcd or a network. Other packages run as usual,
unless --simulate or the key simulate of vmreplay.yaml makes them suites without a cluster.
The flags of go test and of Ginkgo keep their meaning, and the flags below need two dashes.

After --, a command such as make, ginkgo or gotestsum runs instead, and each go test that
it starts is simulated in the same way.

With --for or --budget, it searches the selected tests of the suites for delays, errors,
stalls and orders that make them fail, and runs no other package. If the packages have no
suite, it simulates them. Every run also replays the findings that --save has kept.
See docs/guides/test.md.

With --base, the search judges a change: it tries the faults that can meet the change, ends,
and fails only for a finding that the base does not have. If --for or --budget ends it earlier,
there is no verdict. It skips the suites that the change does not reach, with their saved findings.

With --shard and --out, it runs one part of the packages, for one job of a CI matrix.
vmreplay merge gives the verdict of all parts. See docs/guides/ci.md.

Exit codes: 0 the tests passed, 1 one failed or a finding is not accepted, 2 a package does
not build or a filter selects nothing, 3 no verdict because a suite got stuck, was
interrupted or needs a longer search, or because a saved finding has tested nothing.`,
		Example: `  vmreplay test ./...
  vmreplay test ./internal/controller -v -ginkgo.focus='scales up'
  vmreplay test --fakes cluster ./test/integration
  vmreplay test -- make test
  vmreplay test --shard 2/4 --out shards ./...
  vmreplay test --for 1m ./internal/controller
  vmreplay test --base main ./...
  vmreplay test --for 1m -race ./pkg/queue
  vmreplay test --replay 3f2a9c1e --save`,
		DisableFlagParsing: true, // most flags are those of go test
		RunE: func(c *cobra.Command, args []string) (err error) {
			if o.Args, o.Command, err = splitTestArgs(c.Flags(), args); err != nil {
				return err
			}
			if help, _ := c.Flags().GetBool("help"); help {
				return c.Help()
			}
			if o.Start, err = ParseDate(date, time.Now()); err != nil {
				return err
			}
			o.StartsToday = date == "today"
			if o.Fakes, err = environment.ParseFakes(o.FakesFlag); err != nil {
				return fmt.Errorf("--fakes: %w", err)
			}
			if o.Stuck < time.Second {
				return fmt.Errorf("--stuck: expected at least 1s, found %v", o.Stuck)
			}
			o.Env, o.Streams = a.Scratch.UserEnviron(), StreamsOf(a)
			c.Flags().VisitAll(func(flag *pflag.Flag) {
				if !flag.Hidden {
					o.OwnFlags = append(o.OwnFlags, flag.Name)
				}
			})
			return testSuites(a, c.Flags(), o, &flags)
		},
	}
	f := c.Flags()
	f.Uint64Var(&o.Seed, "seed", 1, "the seed of all randomness in the suites, including Ginkgo's order of specs")
	f.StringVar(&date, "date", "today", "the time at which the clock of each suite starts: today, now, 2026-05-01 or 2026-05-01T12:00:00Z")
	f.StringSliceVar(&o.FakesFlag, "fakes", nil, "the components that run beside each API server, as in a scenario: cluster, or names such as garbage-collector")
	f.StringVar(&o.KubernetesFlag, "kubernetes", "", "the version that the API server emulates, from "+kubeversion.Range()+" (default: that of vmreplay.yaml, or what the suite asks envtest for)")
	f.DurationVar(&o.Stuck, "stuck", launch.DefaultStuck, "how long a suite may compute without waiting before it counts as a busy loop")
	f.BoolVar(&o.Simulate, "simulate", false, "also simulate the packages that do not use envtest, which then have no network")
	f.BoolVar(&o.OnlySuites, "suites", false, "run only the simulated packages, and count the others, such as end-to-end tests")
	f.BoolVar(&flags.strict, "strict", false, "fail if no test runs in the simulation, or if any saved finding cannot be replayed, even an accepted one")
	addSuiteFlags(a, c, &flags)
	return c
}

// splitTestArgs parses vmreplay's own flags, and returns the arguments for go test or the command after "--".
func splitTestArgs(flags *pflag.FlagSet, args []string) (goTest, command []string, _ error) {
	var own []string
	for i := 0; i < len(args); i++ {
		name, _, hasValue := strings.Cut(strings.TrimPrefix(args[i], "--"), "=")
		switch arg := args[i]; {
		case arg == "--" && i+1 == len(args):
			return nil, nil, errors.New("expected a command after --, such as make test, found none")
		case arg == "--" && goTest != nil:
			return nil, nil, fmt.Errorf("expected packages and flags of go test, or a command after --, found both: pass %s to the command", strings.Join(goTest, " "))
		case arg == "--":
			command, i = args[i+1:], len(args)
		case arg == "-args" || arg == "--args":
			goTest, i = append(goTest, args[i:]...), len(args)
		case slices.Contains([]string{"-h", "-help", "--help"}, arg):
			own = append(own, "--help")
		case !strings.HasPrefix(arg, "--") || flags.Lookup(name) == nil || flags.Lookup(name).Hidden:
			goTest = append(goTest, arg)
		case hasValue || i+1 == len(args) || flags.Lookup(name).NoOptDefVal != "": // a switch takes no value
			own = append(own, arg)
		default:
			own, i = append(own, arg, args[i+1]), i+1
		}
	}
	return goTest, command, flags.Parse(own)
}

// ParseDate reads --date. The default is the start of the day, so that runs of one day are equal, and committed
// certificates are valid if they are for go test.
func ParseDate(text string, now time.Time) (time.Time, error) {
	switch text {
	case "today":
		return now.UTC().Truncate(24 * time.Hour), nil
	case "now":
		return now.UTC().Truncate(time.Second), nil
	}
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if date, err := time.Parse(layout, text); err == nil && date.Year() >= 2000 && date.Year() < 2100 {
			return date.UTC(), nil
		}
	}
	return time.Time{}, fmt.Errorf("--date: expected today, now, or a time of this century such as 2026-05-01 or 2026-05-01T12:00:00Z, found %q", text)
}

// HiddenCommands returns the hidden commands that take the places of the go command and of a test binary under vmreplay test.
func HiddenCommands(a *cli.App) []*cobra.Command {
	helper := func(name string, run func(ctx context.Context, args []string) (int, error)) *cobra.Command {
		return &cobra.Command{Use: name, Hidden: true, DisableFlagParsing: true, Args: cobra.MinimumNArgs(1), RunE: func(_ *cobra.Command, args []string) error {
			return relayExit(a, func(ctx context.Context) (int, error) { return run(ctx, args) })
		}}
	}
	return []*cobra.Command{
		helper(launch.GoCommand, func(ctx context.Context, args []string) (int, error) {
			return launch.Go(ctx, args, a.Scratch.UserEnviron(), StreamsOf(a))
		}),
		helper(wire.HostCommand, func(ctx context.Context, args []string) (int, error) {
			return host.Binary(ctx, a.T, args[0], args[1:], a.Scratch.UserEnviron(), StreamsOf(a))
		}),
	}
}

// StreamsOf returns the outputs without their wrappers, so that child processes write directly to the terminal.
func StreamsOf(a *cli.App) console.Streams {
	return console.Streams{Stdout: a.Out.(*terminal.Output).Writer, Stderr: a.Err, BuildProgress: terminal.NewBuildMeter(a.Err)}
}

// relayExit calls run with a context that a signal ends, and relays its exit code.
func relayExit(a *cli.App, run func(context.Context) (int, error)) error {
	ctx, release := a.UntilSignal()
	defer release()
	code, err := run(ctx)
	switch {
	case errors.Is(err, context.Canceled):
		return a.Stopped("interrupted")
	case err == nil:
		a.Relay(code)
	}
	return err
}

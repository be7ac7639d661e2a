package testcmd

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/cli"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/suite/gotest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/shardmerge"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// maxTestShards is more than any CI system has jobs in a matrix.
const maxTestShards = 10_000

// flagsOfOneShard may differ between the shards of a plain run, because they change no test and no verdict.
var flagsOfOneShard = []string{"shard", "out", "report", "jobs", "verbose", "stuck", "allow-programs"}

// dividesTests reports whether the command is a shard of a plain run.
func (s *suiteFlags) dividesTests(f *pflag.FlagSet) bool {
	return f.Changed("shard") && !s.searches() && s.replay == ""
}

// prepareShard checks the flags of a shard of a plain run, and enters them into o.
func (s *suiteFlags) prepareShard(f *pflag.FlagSet, o *gotest.Options) (err error) {
	o.Shard.Index, o.Shard.Count, err = cli.ParseShard(s.shard)
	if err != nil {
		return err
	}
	g := goargs.Parse(o.Args)
	switch {
	case o.Shard.Count > maxTestShards:
		return fmt.Errorf("--shard: expected at most %d shards, found %d", maxTestShards, o.Shard.Count)
	case s.out == "":
		return errors.New("--shard: expected --out with a folder for the shard's results, which vmreplay merge reads")
	case g.HasAny("c") || g.RunsNoTest() || launch.IsOtherGoCommand(o.Command):
		return errors.New("--shard: expected tests to divide, found a command that runs none: leave out the flag")
	}
	if o.Shard.Divided, err = absolutePatterns("--divide", s.divide); err != nil {
		return err
	}
	if o.Shard.Undivided, err = absolutePatterns("--undivided", s.undivided); err != nil {
		return err
	}
	o.DivideFlag = s.divide
	o.UndividedFlag = s.undivided
	version := fmt.Sprintf("%s %s/%s", cli.Versions()[0], runtime.GOOS, runtime.GOARCH)
	o.ShardFile = shardmerge.Options{Out: s.out, Version: version, Flags: s.commonFlags(f)}
	return nil
}

// absolutePatterns checks the value of a flag that names folders.
func absolutePatterns(flag string, patterns []string) (absolute []string, _ error) {
	for _, pattern := range patterns {
		if folder := strings.TrimSuffix(pattern, "/..."); !userfile.Exists(folder) {
			return nil, fmt.Errorf("%s: expected a folder such as ./internal/controller or ./test/..., found %q, which does not exist", flag, pattern)
		}
		absolute = append(absolute, userfile.Absolute(pattern))
	}
	return absolute, nil
}

// commonFlags returns the flags that all shards must share, apart from those with their default values.
func (s *suiteFlags) commonFlags(f *pflag.FlagSet) (words []string) {
	f.VisitAll(func(flag *pflag.Flag) {
		if value := flag.Value.String(); value != flag.DefValue && !slices.Contains(flagsOfOneShard, flag.Name) {
			words = append(words, "--"+flag.Name+"="+value)
		}
	})
	if s.session.FailOn == finding.ControllerBugLevel { // that flag does not keep its value
		words = append(words, "--fail-on=controller")
	}
	return words
}

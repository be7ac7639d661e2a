package gotest

import (
	"bytes"
	"cmp"
	"context"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// keep lets the command run a test binary again when go test has ended, in the same folder and with the same variables.
func (s *session) keep(folder, binary string, args suite.Args) error {
	kept, err := s.describeBinary(binary, args)
	if err != nil {
		return err
	}
	if err := s.keepBinary(&kept); err != nil {
		return err
	}
	return s.save(folder, kept)
}

// describeBinary returns the suite of a binary that has been started in the working directory.
func (s *session) describeBinary(binary string, args suite.Args) (races.BuiltSuite, error) {
	here, err := os.Getwd()
	return races.BuiltSuite{Options: s.Options, Binary: binary, Args: args, Dir: here, Module: moduleOf(here), BuildFlags: buildFlagsOf(binary)}, err
}

// keepBinary gives a suite the variables of this process, and a copy of its binary that lasts as long as the session.
func (s *session) keepBinary(built *races.BuiltSuite) error {
	dir, err := os.MkdirTemp(s.dir, "binary")
	if err != nil {
		return err
	}
	kept := filepath.Join(dir, filepath.Base(built.Binary))
	if err := linkOrCopy(built.Binary, kept); err != nil {
		return fmt.Errorf("cannot keep the test binary for further runs: %w", err)
	}
	built.Binary = kept
	built.Env = os.Environ()
	return nil
}

// keptSuites returns one suite for each package and choice of tests, however many processes have run it.
func (s *session) keptSuites(folder string) ([]*races.BuiltSuite, error) {
	all, err := load[*races.BuiltSuite](s, folder)
	if err != nil {
		return nil, err
	}
	compare := func(a, b *races.BuiltSuite) int {
		return cmp.Or(cmp.Compare(a.Dir, b.Dir), slices.Compare(a.SearchArgs(), b.SearchArgs()), slices.Compare(a.BuildFlags, b.BuildFlags))
	}
	slices.SortStableFunc(all, compare)
	return slices.CompactFunc(all, func(a, b *races.BuiltSuite) bool { return compare(a, b) == 0 }), nil
}

// Build builds the suites that o.Args or o.Command select, and runs none of their tests. The output of go test is printed
// only if it fails. The suites can be run until release is called.
func Build(ctx context.Context, o Options) (_ []*races.BuiltSuite, release func(), _ error) {
	_, all, release, err := buildInSession(ctx, &o)
	return all, release, err
}

// buildInSession is Build, and also returns the session.
func buildInSession(ctx context.Context, o *Options) (_ *session, _ []*races.BuiltSuite, release func(), _ error) {
	p, release, err := begin(ctx, o, buildsOnly)
	if err != nil {
		return nil, nil, nil, err
	}
	all, err := p.build(ctx, o)
	if err != nil {
		release()
		return nil, nil, nil, err
	}
	return p.session, all, release, nil
}

// errOnlyOrdinary means that the packages have tests, but no envtest suite, not even behind a build tag.
var errOnlyOrdinary = errors.New("expected a package to simulate, found none: a folder or tag named e2e needs --simulate and a pattern without a wildcard, and a folder under realEnvtest is never simulated")

func (p *process) build(ctx context.Context, o *Options) ([]*races.BuiltSuite, error) {
	var output bytes.Buffer
	p.Stdout = &output
	code, err := p.start(ctx, o)
	if err != nil {
		return nil, err
	}
	all, err := p.session.keptSuites(suites)
	commands, unread := load[invocation](p.session, invocations)
	if len(all) == 0 {
		for _, text := range commonOmissions(commands).describeTagged(p.session.WorkDir) {
			say(o.Stderr, text)
		}
	}
	total := (&summary{invocations: commands}).total()
	hasSuites := len(all)+len(total.OnRealEnvtest)+len(total.Omissions.Tagged)+len(total.Omissions.Simulated) > 0
	switch err := cmp.Or(ctx.Err(), err, unread); {
	case err != nil:
		return nil, err
	case !total.Broken && !hasSuites && total.Ordinary > 0: // the command may have failed for lack of their output
		return nil, errOnlyOrdinary
	case total.Broken || code != 0 && (o.Command == nil || len(all) == 0): // the ginkgo command misses the reports of the suites
		_, _ = output.WriteTo(o.Stderr) // the error below is the one that matters
		return nil, errors.New("the tests do not build, or go test rejects an argument: see above")
	case len(all) == 0:
		return nil, errors.New("expected a package to simulate, found none: name one with the -tags that it needs, and add --simulate if it uses no envtest")
	case code != 0:
		say(o.Stderr, fmt.Sprintf("the command has ended with exit code %d after %s, so any later suite is left out", code, render.Plural(len(all), "suite")))
	}
	return all, nil
}

// moduleOf returns the module that contains a folder.
func moduleOf(dir string) suite.Module {
	for root := dir; ; root = filepath.Dir(root) {
		if text, err := os.ReadFile(filepath.Join(root, "go.mod")); err == nil {
			return suite.Module{Path: modfile.ModulePath(text), Dir: root}
		} else if root == filepath.Dir(root) {
			return suite.Module{Dir: dir}
		}
	}
}

// buildFlagsOf returns the flags of a binary's build on which its findings depend.
func buildFlagsOf(binary string) (flags []string) {
	if tags := buildSetting(binary, "-tags"); tags != "" {
		flags = append(flags, "-tags="+tags)
	}
	if buildSetting(binary, raceFlag) == "true" {
		flags = append(flags, raceFlag)
	}
	return flags
}

const raceFlag = "-race"

func buildSetting(binary, key string) string {
	if info, err := buildinfo.ReadFile(binary); err == nil {
		for _, setting := range info.Settings {
			if setting.Key == key {
				return setting.Value
			}
		}
	}
	return ""
}

func linkOrCopy(from, to string) error {
	if os.Link(from, to) == nil {
		return nil
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY, 0o700)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return cmp.Or(err, target.Close())
}

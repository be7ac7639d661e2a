package launch

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// This file provides the binaries that only saved findings need: a simulated one of a package whose tests run as ordinary
// tests, and one with the race detector for a data race.

// buildForReplays builds what the saved findings of a command's packages need beside the command's own binaries. It returns
// the folders of the packages that it has tried to build.
func (p *process) buildForReplays(ctx context.Context, g goargs.GoTestArgs, all []packages.GoListEntry, s packages.PackageSelection) (dirs []string) {
	onlyCompiles := g.HasAny("c") && !p.isWrapped // ginkgo runs the result of -c
	if g.RunsNoTest() || onlyCompiles {
		return nil
	}
	builds := map[bool]*packages.PackageSelection{false: {}, true: {}} // by the value of -race
	for _, l := range all {
		isSimulated := slices.Contains(s.Suites, l.ImportPath)
		hasTests := isSimulated || slices.Contains(s.Ordinary, l.ImportPath)
		if !hasTests || packages.MatchesAny(p.session.Scope.RealEnvtest, l.Dir) {
			continue
		}
		saved, _ := racefile.Saved(l.Dir) // the replay reports a damaged file
		for _, f := range saved {
			withDetector := g.HasAny("race") || f.IsDataRace()
			isBuilt := isSimulated && withDetector == g.HasAny("race")
			if !isBuilt && !slices.Contains(builds[withDetector].Suites, l.ImportPath) {
				builds[withDetector].AddSuite(l.ImportPath, all[packages.IndexOfBinary(all, l)].Deps)
				dirs = append(dirs, userfile.RealPath(l.Dir))
			}
		}
	}
	for _, withDetector := range []bool{false, true} {
		if wanted := builds[withDetector]; len(wanted.Suites) > 0 {
			p.keepForReplays(ctx, g.ForReplays(wanted.Suites, withDetector), *wanted)
		}
	}
	return dirs
}

// keepForReplays only prints the error of a build, because the user's tests do not depend on it. The findings are then untested.
func (p *process) keepForReplays(ctx context.Context, g goargs.GoTestArgs, s packages.PackageSelection) {
	if err := goargs.CheckSuiteFlags(g, s.Suites[0]); err != nil {
		console.Say(p.Stderr, err.Error())
		return
	}
	var output bytes.Buffer
	quiet := *p
	quiet.Stdout = &output
	quiet.Env = append(slices.Clip(p.Env), session.EnvOnlyForReplays+"=1")
	code, err := quiet.testSuites(ctx, g, s, &session.GoTestRecord{ID: "replays"})
	if err != nil && ctx.Err() == nil {
		console.Say(p.Stderr, err.Error())
	} else if code != 0 {
		fmt.Fprint(p.Stderr, &output)
	}
}

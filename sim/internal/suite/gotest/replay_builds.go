package gotest

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// This file provides the binaries that only saved findings need: a simulated one of a package whose tests run as ordinary
// tests, and one with the race detector for a data race.

// envOnlyForReplays tells a test binary that the session keeps it, and runs none of its tests now.
const envOnlyForReplays = "VMREPLAY_TEST_ONLY_FOR_REPLAYS"

// replayBuildFlags are the user's flags that such a build keeps. They select code or tests, and write no file.
var replayBuildFlags = append(strings.Fields("p asmflags pgo toolexec trimpath overlay run skip short timeout"), loadFlags...)

// packageOfFiles is the import path of the files that a command names in place of a package.
const packageOfFiles = "command-line-arguments"

func isDataRace(f *racefile.RaceFile) bool { return f.Race.Failure.DataRace != nil }

// haveSameTests reports whether two lists of build flags differ at most in -race.
func haveSameTests(a, b []string) bool {
	isRace := func(flag string) bool { return flag == raceFlag }
	return slices.Equal(slices.DeleteFunc(slices.Clone(a), isRace), slices.DeleteFunc(slices.Clone(b), isRace))
}

// buildForReplays builds what the saved findings of a command's packages need beside the command's own binaries. It returns
// the folders of the packages that it has tried to build.
func (p *process) buildForReplays(ctx context.Context, g goArgs, all []listedPackage, s selection) (dirs []string) {
	if g.hasAny("list", "n") || g.value("run") == "^$" || g.hasAny("c") && !p.isWrapped { // ginkgo runs the result of -c
		return nil
	}
	builds := map[bool]*selection{false: {}, true: {}} // by the value of -race
	for _, l := range all {
		isSimulated := slices.Contains(s.suites, l.ImportPath)
		if !isSimulated && !slices.Contains(s.ordinary, l.ImportPath) || MatchesAny(p.session.Scope.RealEnvtest, l.Dir) {
			continue
		}
		saved, _ := racefile.Saved(l.Dir) // the replay reports a damaged file
		for _, f := range saved {
			withDetector := g.hasAny("race") || isDataRace(f)
			isBuilt := isSimulated && withDetector == g.hasAny("race")
			if !isBuilt && !slices.Contains(builds[withDetector].suites, l.ImportPath) {
				builds[withDetector].addSuite(l.ImportPath, all[indexOfBinary(all, l)].Deps)
				dirs = append(dirs, userfile.RealPath(l.Dir))
			}
		}
	}
	for _, withDetector := range []bool{false, true} {
		if wanted := builds[withDetector]; len(wanted.suites) > 0 {
			p.keepForReplays(ctx, g.forReplays(wanted.suites, withDetector), *wanted)
		}
	}
	return dirs
}

func (g goArgs) forReplays(packages []string, withDetector bool) goArgs {
	g.flags = slices.DeleteFunc(slices.Clone(g.flags), func(f goFlag) bool { return !slices.Contains(replayBuildFlags, f.name) })
	g.flags = append(g.flags, goFlag{"race", fmt.Sprint(withDetector)}, goFlag{"vet", "off"})
	if g.hasAny("coverprofile") { // GOFLAGS names the profile of the tests, which must stay
		g.flags = append(g.flags, goFlag{"coverprofile", ""})
	}
	if packages[0] != packageOfFiles {
		g.packages = packages
	}
	return g
}

// keepForReplays only prints the error of a build, because the user's tests do not depend on it. The findings are then untested.
func (p *process) keepForReplays(ctx context.Context, g goArgs, s selection) {
	if err := checkSuiteFlags(g, s.suites[0]); err != nil {
		say(p.Stderr, err.Error())
		return
	}
	var output bytes.Buffer
	quiet := *p
	quiet.Stdout = &output
	quiet.env = append(slices.Clip(p.env), envOnlyForReplays+"=1")
	code, err := quiet.testSuites(ctx, g, s, new(invocation))
	if err != nil && ctx.Err() == nil {
		say(p.Stderr, err.Error())
	} else if code != 0 {
		fmt.Fprint(p.Stderr, &output)
	}
}

// openLedgers returns a ledger with the saved findings for each built suite, and then for each package that has been built
// only for its findings.
func (s *session) openLedgers(o *Options, built []*races.BuiltSuite) (all []*ledger, _ error) {
	extra, err := s.keptSuites(replayBuilds)
	if err != nil {
		return nil, err
	}
	binaries := slices.Concat(built, extra)
	for i, binary := range binaries {
		other := counterpart(binaries, binary)
		if i >= len(built) && binary.DetectsDataRaces() && other != nil {
			continue // the ledger of the counterpart uses this binary
		}
		l := newLedger(o, binary)
		l.withDetector = other
		if binary.DetectsDataRaces() {
			l.withDetector = binary
		}
		l.kept, err = racefile.Saved(binary.Dir)
		if err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

// counterpart returns a build of the same tests with the other value of -race, or nil.
func counterpart(all []*races.BuiltSuite, s *races.BuiltSuite) *races.BuiltSuite {
	for _, other := range all {
		isSamePackage := userfile.RealPath(other.Dir) == userfile.RealPath(s.Dir)
		if isSamePackage && other.DetectsDataRaces() != s.DetectsDataRaces() && haveSameTests(other.BuildFlags, s.BuildFlags) {
			return other
		}
	}
	return nil
}

// suiteFor returns the ledger's suite with the settings of a finding. A data race gets the binary with the detector, if any.
func (l *ledger) suiteFor(f *racefile.RaceFile) *races.BuiltSuite {
	s := f.Configure(l.built)
	if isDataRace(f) && l.withDetector != nil {
		s.Binary = l.withDetector.Binary
		s.BuildFlags = l.withDetector.BuildFlags
	}
	return s
}

package racefile

import (
	"cmp"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
)

// kind is the value of the field "kind".
const kind = "SuiteFinding"

// The values of the field "mapOrder": see suite.Options.MapOrderPerInstant.
const (
	perLoop    = "perLoop"
	perInstant = "perInstant"
)

// The values of the field "fastPaths": see suite.Options.NoFastPaths.
const (
	fastPathsUsed   = "used"
	fastPathsUnused = "unused"
)

// A RaceFile is a race with the settings that its replay needs.
type RaceFile struct {
	// Race lacks Also, First and Runs, which describe one search.
	Race races.Race
	// Accepted, if set, says why the finding fails nothing.
	Accepted string
	// Path is the file, or "" if the finding was not read from one.
	Path string
	// Dir is the absolute folder of the package, and Package is that folder relative to its module.
	Dir, Package string

	BuildFlags []string
	Args       suite.Args
	Start      time.Time
	Fakes      suite.Fakes
	// mapOrder is perInstant for a file that names none.
	mapOrder string
	// fastPaths is fastPathsUnused for a file that names none.
	fastPaths string
	// parallel is the value of -test.parallel. It is 1 for a file that names none.
	parallel int
	// omitsVersion is set for a suite without a cluster, and for a file that names no version of Kubernetes.
	omitsVersion bool

	// causeText is the line of Race.Cause as the search has seen it, or "".
	causeText string
}

// Of returns the file of a race.
func Of(s *suite.BuiltSuite, r *races.Race) *RaceFile {
	f := &RaceFile{Race: *r, Dir: s.Dir, Package: s.Package(), BuildFlags: s.BuildFlags, Start: s.Start, Fakes: s.Fakes}
	f.causeText = f.readCause()
	f.parallel = s.ParallelLimit()
	f.omitsVersion = s.NoCluster
	f.mapOrder = perLoop
	if s.MapOrderPerInstant {
		f.mapOrder = perInstant
	}
	f.fastPaths = fastPathsUsed
	if s.NoFastPaths {
		f.fastPaths = fastPathsUnused
	}
	up, err := filepath.Rel(s.Dir, s.Module.Dir)
	module := regexp.MustCompile(`(^|[=,: ])` + regexp.QuoteMeta(s.Module.Dir) + `(/|$)`)
	for _, arg := range s.ReplayArgs() {
		if err == nil { // a test runs in the folder of its package
			arg = module.ReplaceAllString(arg, "${1}"+up+"${2}")
		}
		f.Args = append(f.Args, arg)
	}
	return f
}

// Configure returns a copy of a built suite that has the finding's settings.
func (f *RaceFile) Configure(built *suite.BuiltSuite) *suite.BuiltSuite {
	s := *built
	s.Seed = f.Race.Schedule.Seed
	s.Start = f.Start
	s.Fakes = f.Fakes
	s.Args = f.Args.WithoutMasked()
	if timeout := built.Args.Value("test.timeout"); timeout != "" { // it decides when a test counts as hung
		s.Args = append(suite.Args{"-test.timeout=" + timeout}, s.Args...)
	}
	s.Parallel = f.parallel
	s.Kubernetes = kubeversion.VersionChoice{Version: f.Race.Kubernetes, Source: kubeversion.FromSavedRace}
	s.MapOrderPerInstant = f.mapOrder == perInstant
	s.NoFastPaths = f.fastPaths == fastPathsUnused
	return &s
}

// IsSaved reports whether the file is in the Folder of a package.
func (f *RaceFile) IsSaved() bool { return f.Path != "" && packageOf(f.Path) != "" }

// HasCauseMoved reports whether the line of Race.Cause now holds other code than during the search.
func (f *RaceFile) HasCauseMoved() bool { return f.causeText != "" && f.causeText != f.readCause() }

func (f *RaceFile) readCause() string {
	lines := render.Quote(suite.Module{Dir: f.moduleDir()}.Absolute(f.Race.Cause.File), f.Race.Cause.Line, "").Lines
	if len(lines) == 0 {
		return ""
	}
	return strings.TrimSpace(lines[len(lines)-1].Text)
}

// moduleDir returns the folder of the package's module.
func (f *RaceFile) moduleDir() string { return cmp.Or(source.ModuleOf(f.Dir), f.Dir) }

package findings

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/racefile"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Open returns a collector with the saved findings for each built suite, and then for each package that has been built
// only for its findings.
func Open(o *Judging, s *session.TestSession, built []*suite.BuiltSuite) (all []*SuiteCollector, _ error) {
	extra, err := s.KeptSuites(session.ReplayBuilds)
	if err != nil {
		return nil, err
	}
	binaries := slices.Concat(built, extra)
	for i, binary := range binaries {
		other := counterpart(binaries, binary)
		if i >= len(built) && binary.DetectsDataRaces() && other != nil {
			continue // the collector of the counterpart uses this binary
		}
		l := NewCollector(o, binary)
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
func counterpart(all []*suite.BuiltSuite, s *suite.BuiltSuite) *suite.BuiltSuite {
	for _, other := range all {
		isSamePackage := userfile.RealPath(other.Dir) == userfile.RealPath(s.Dir)
		if isSamePackage && other.DetectsDataRaces() != s.DetectsDataRaces() && goargs.HaveSameTests(other.BuildFlags, s.BuildFlags) {
			return other
		}
	}
	return nil
}

// suiteFor returns the collector's suite with the settings of a finding. A data race gets the binary with the detector, if any.
func (l *SuiteCollector) suiteFor(f *racefile.RaceFile) *suite.BuiltSuite {
	s := f.Configure(l.Built)
	if f.IsDataRace() && l.withDetector != nil {
		s.Binary = l.withDetector.Binary
		s.BuildFlags = l.withDetector.BuildFlags
	}
	return s
}

package session

import (
	"os"
	"slices"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/explain/repeat"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/plainrun"
	"github.com/vmreplay/vmreplay/sim/internal/util/buildid"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// SessionRecords are all that the processes of a session have recorded. Each list is in the order in which its work began.
type SessionRecords struct {
	Commands []GoTestRecord
	Runs     []SuiteRecord
	Ordinary []OrdinaryRecord
	// Damage is the first reason why a record is missing from those lists, or nil.
	Damage error
}

// A GoTestRecord is the record of one go test command.
type GoTestRecord struct {
	// ID is that of the record's file, and Variables is the result of HashVariables.
	ID, Variables string
	// Settings is the result of goargs.GoTestArgs.Settings.
	Settings []string
	// Planned holds the folders of the suites that the command is going to run, without symbolic links.
	Planned []string
	// Compiled holds the folders of the test binaries that the user's command gets from go test -c, and whose runs leave a record.
	Compiled []string
	// Sharded is nil unless a shard has divided the command. The other fields then describe that shard's part, apart from Omissions.
	Sharded *ShardedCommand `json:",omitempty"`
	// HasEnded is false if the process was killed, or is still running. ExitCode is then 0.
	HasEnded bool
	ExitCode int
	// Ordinary counts the packages with tests that neither use envtest nor are simulated.
	Ordinary      int
	OnRealEnvtest []string
	// LeftOut counts the packages with tests that --suites has left out.
	LeftOut int
	// Unobserved counts the ordinary test binaries that the command has built, and whose runs leave no record.
	Unobserved int
	// OtherSpecs reports that a package outside the simulation uses Ginkgo.
	OtherSpecs bool
	Omissions  packages.Omissions
	// Results are those of the ordinary tests.
	Results OrdinaryResults
	// Broken reports a build error or a bad flag.
	Broken bool
	// FailsVet reports that a suite compiles, and that vet has kept it from running.
	FailsVet bool
	// RunsNothing reports that the command only builds or lists tests.
	RunsNothing bool
	// DefaultsRunNoTest reports that the reason for RunsNothing is in GOFLAGS, and not on the command line.
	DefaultsRunNoTest bool
	// Filter holds the flags -run and -skip. EmptyFilter holds them too if they have selected no test.
	Filter, EmptyFilter []string
}

// A BinaryStart says how a test binary was started.
type BinaryStart struct {
	// Dir is the binary's folder without symbolic links. Package is that folder relative to Session.WorkDir.
	Dir, Package string
	Args         suite.Args
	// Build is the result of buildid.Hash, and Variables that of HashVariables.
	Build, Variables string
}

// DescribeStart describes a binary that is about to start in the working directory.
func (s *TestSession) DescribeStart(binary string, args suite.Args, env []string) (BinaryStart, error) {
	here, err := os.Getwd()
	if err != nil {
		return BinaryStart{}, err
	}
	start := BinaryStart{Dir: userfile.RealPath(here), Package: suite.RelativeTo(s.WorkDir, here), Args: args, Variables: HashVariables(env)}
	start.Build, err = buildid.Hash(binary)
	return start, err
}

// A SuiteRecord is the record of one simulated test binary.
type SuiteRecord struct {
	BinaryStart
	suite.SuiteResult
	// HasEnded is false if the process was killed, or is still running.
	HasEnded bool
	// IsCached reports that an earlier command has made the run.
	IsCached bool
	// Invocation is the ID of the go test command that has started the binary, or "".
	Invocation string
	// EarlierPasses counts the equal runs that have passed in the session. It is added to the seed.
	EarlierPasses uint64
	// Traced has the settings of the run, and none of its results. It is nil unless the run has ended.
	Traced *plainrun.TracedSuite
	// NoCluster reports that the binary does not link envtest, so that it has no API server.
	NoCluster bool
	// Explanations are about the failures that were repeated.
	Explanations []repeat.ExplainedFailure
}

// LatestStart returns the latest time at which the clock of a run has started, or else start.
func (r *SessionRecords) LatestStart(start time.Time) time.Time {
	for _, run := range r.Runs {
		if run.Traced != nil && run.Traced.Start.After(start) {
			start = run.Traced.Start
		}
	}
	return start
}

// HidesSpecs reports whether the run's counts leave out the specs, so that they do not show whether any has run.
func (r *SuiteRecord) HidesSpecs() bool { return r.Missing.Contains(capability.Specs) }

// MaySelectSpecs is false if the run is known to have had no spec to run.
func (r *SuiteRecord) MaySelectSpecs() bool {
	return r.Counts.SelectedSpecs > 0 || !r.Passed() || r.HidesSpecs()
}

// An OrdinaryRecord is the record of an ordinary test binary that the user's command has started by itself, as ginkgo does.
type OrdinaryRecord struct {
	BinaryStart
	// HasEnded is false if the process was killed, or is still running.
	HasEnded bool
	ExitCode int
}

// Total merges the go test commands.
func (r *SessionRecords) Total() GoTestRecord {
	all := GoTestRecord{RunsNothing: true}
	var left []packages.Omissions
	for _, i := range r.Commands {
		left = append(left, i.Omissions)
		all.Ordinary += i.Ordinary
		all.OtherSpecs = all.OtherSpecs || i.OtherSpecs
		all.LeftOut += i.LeftOut
		all.Unobserved += i.Unobserved
		all.OnRealEnvtest = append(all.OnRealEnvtest, i.OnRealEnvtest...)
		all.Broken = all.Broken || i.Broken
		all.FailsVet = all.FailsVet || i.FailsVet
		all.RunsNothing = all.RunsNothing && i.RunsNothing
	}
	all.Omissions = packages.CommonOmissions(left)
	slices.Sort(all.OnRealEnvtest)
	return all
}

// UnstartedBinaries counts the test binaries that the user's command has compiled and not started. It compares numbers,
// because that command may start a binary in any folder.
func (r *SessionRecords) UnstartedBinaries() int {
	compiled := map[string]bool{}
	for _, command := range r.Commands {
		for _, dir := range command.Compiled {
			compiled[dir] = true
		}
	}
	started := map[string]bool{}
	for _, run := range r.Runs {
		if run.Invocation == "" {
			started[run.Build] = true
		}
	}
	for _, run := range r.Ordinary {
		started[run.Build] = true
	}
	return max(0, len(compiled)-len(started))
}

// EmptySpecFilter returns the first of Ginkgo's filters that has selected no spec in any suite that it was passed to.
func (r *SessionRecords) EmptySpecFilter() []string {
	for _, run := range r.Runs {
		filter := run.SpecFilters()
		maySelectSpecs := func(other SuiteRecord) bool {
			return other.MaySelectSpecs() && slices.Equal(other.SpecFilters(), filter)
		}
		isApplied := filter != nil && !run.ListsTests
		if isApplied && !slices.ContainsFunc(r.Runs, maySelectSpecs) {
			return filter
		}
	}
	return nil
}

// SpecFilters returns the arguments that select specs, quoted for a shell.
func (b *BinaryStart) SpecFilters() (filters []string) {
	for _, name := range []string{"focus", "skip", "focus-file", "skip-file", "label-filter"} {
		if value := b.Args.Value("ginkgo." + name); value != "" {
			filters = append(filters, "-ginkgo."+name+"="+shellword.Quote(value))
		}
	}
	return filters
}

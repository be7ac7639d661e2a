package launch

import (
	"cmp"
	"context"
	"os"
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/goargs"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/session"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/silence"
	"github.com/vmreplay/vmreplay/sim/internal/util/keyvalue"
)

// Options say which tests a command builds or runs.
type Options struct {
	suite.Options
	console.Streams
	// Args are the arguments of go test. If Command is set, that runs instead.
	Args, Command []string
	// Env is the user's environment.
	Env []string
	// OwnFlags names the flags of vmreplay test.
	OwnFlags []string
	// KubernetesFlag is the value of --kubernetes.
	KubernetesFlag string
	// Simulate also simulates the packages without envtest.
	Simulate bool
	// OnlySuites leaves out the packages that are not simulated.
	OnlySuites bool
	// Shard is zero unless the command is one shard of a plain run.
	Shard packages.ShardScope
	// ImpliesSimulation simulates all packages but end-to-end tests, for a search that has found no other suite.
	ImpliesSimulation bool
	// ReplaysSaved replays the saved findings of the packages. WritesReports keeps each binary, because reports need a repetition.
	ReplaysSaved, WritesReports bool
	// CachesResults lets go test answer for a suite that has passed with the same inputs.
	CachesResults bool

	// alsoSimulated holds further folders for packages.SimulationScope.Listed.
	alsoSimulated []string
	needsDetector bool
	// replaced is process.replaced.
	replaced map[string][]byte
}

// RunTests runs go test or the user's command, and returns its exit code. The session holds the records of the tests until
// release is called. After a signal it returns what it has.
func RunTests(ctx context.Context, o *Options) (_ *session.TestSession, exitCode int, release func(), _ error) {
	p, release, err := begin(ctx, o, session.RunsTests)
	if err != nil {
		return nil, 0, nil, err
	}
	stopNotes := silence.Watch(p.session.Path(""), o.Stdout, o.Stderr)
	exitCode, err = p.start(ctx, o)
	stopNotes()
	if err != nil && ctx.Err() == nil {
		release()
		return nil, 0, nil, err
	}
	return p.session, exitCode, release, nil
}

// begin creates the session of a command, which release removes.
func begin(ctx context.Context, o *Options, m session.SessionMode) (_ *process, release func(), err error) {
	session.SilenceLibraries()
	o.Args, err = goargs.ChangeDirectory(o.Args)
	if err != nil {
		return nil, nil, err
	}
	s := &session.TestSession{Options: o.Options, Mode: m, OnlySuites: o.OnlySuites, UserTempDir: tempDirOf(o.Env), ReplaysSaved: o.ReplaysSaved, NeedsDetector: o.needsDetector}
	s.WorkDir, err = os.Getwd()
	if err != nil {
		return nil, nil, err
	}
	settings, err := packages.ReadSettings(s.WorkDir, o.KubernetesFlag)
	if err != nil {
		return nil, nil, err
	}
	s.Scope = packages.SimulationScope{
		RealEnvtest: settings.RealEnvtest,
		Listed:      slices.Concat(settings.Simulate, o.alsoSimulated),
		All:         o.Simulate,
		Implied:     o.ImpliesSimulation,
		SkipsOthers: o.OnlySuites || m == session.BuildsOnly,
	}
	s.Kubernetes = settings.Kubernetes
	s.WritesReports = o.WritesReports
	s.CachesResults = o.CachesResults
	s.Shard = o.Shard
	end, err := s.Create()
	if err != nil {
		return nil, nil, err
	}
	forget := context.AfterFunc(ctx, end)
	release = func() {
		forget()
		end()
		s.Remove()
	}
	p := &process{ProcessStarter: child.ProcessStarter{Streams: o.Streams}, session: s, ownFlags: o.OwnFlags, replaced: o.replaced}
	p.Env, err = s.Environment(session.LeaveShim(o.Env))
	if err != nil {
		release()
		return nil, nil, err
	}
	return p, release, nil
}

// start runs go test or the user's command, and returns its exit code.
func (p *process) start(ctx context.Context, o *Options) (int, error) {
	if o.Command == nil {
		return p.goTest(ctx, o.Args)
	}
	return p.wrap(ctx, o.Command)
}

// tempDirOf returns what os.TempDir would in an environment.
func tempDirOf(env []string) string {
	return cmp.Or(keyvalue.Last(env, "TMPDIR"), "/tmp")
}

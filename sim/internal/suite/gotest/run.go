package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/execute"
	"github.com/vmreplay/vmreplay/sim/internal/suite/guest/wire"
	"github.com/vmreplay/vmreplay/sim/report/page"
)

// The exit codes of vmreplay test.
const (
	exitPassed = iota
	exitFailed
	exitBadInput
	exitNoVerdict
)

// Options describe one vmreplay test.
type Options struct {
	suite.Options
	Streams
	Judging
	// Args are the arguments of go test. If Command is set, that runs instead.
	Args, Command []string
	// Env is the user's environment.
	Env []string
	// OwnFlags names the flags of vmreplay test.
	OwnFlags []string
	// FakesFlag is the value of --fakes, for the line that says how to repeat the run.
	FakesFlag []string
	// KubernetesFlag is the value of --kubernetes.
	KubernetesFlag string
	// Simulate also simulates the packages without envtest.
	Simulate bool
	// OnlySuites leaves out the packages that are not simulated.
	OnlySuites bool
	// Strict fails the command if no test of a suite runs, or if a saved finding cannot be replayed.
	Strict bool

	// alsoSimulated holds further folders for scope.Listed, and impliesSimulation is scope.Implied.
	alsoSimulated     []string
	impliesSimulation bool
	// These are as in session.
	replaysSaved, needsDetector bool
}

// begin creates the session of a command, which release removes.
func begin(ctx context.Context, o *Options, m mode) (_ *process, release func(), err error) {
	silenceLibraries()
	if o.Args, err = ChangeDirectory(o.Args); err != nil {
		return nil, nil, err
	}
	s := &session{Options: o.Options, Mode: m, OnlySuites: o.OnlySuites, UserTempDir: tempDirOf(o.Env), ReplaysSaved: o.replaysSaved, NeedsDetector: o.needsDetector}
	if s.WorkDir, err = os.Getwd(); err != nil {
		return nil, nil, err
	}
	settings, err := readSettings(s.WorkDir, o.KubernetesFlag)
	if err != nil {
		return nil, nil, err
	}
	s.Scope = scope{
		RealEnvtest: settings.realEnvtest,
		Listed:      slices.Concat(settings.simulate, o.alsoSimulated),
		All:         o.Simulate,
		Implied:     o.impliesSimulation,
		SkipsOthers: o.OnlySuites || m == buildsOnly,
	}
	s.Kubernetes = settings.kubernetes
	s.WritesReports = len(o.Files) > 0
	end, err := s.create()
	if err != nil {
		return nil, nil, err
	}
	forget := context.AfterFunc(ctx, end)
	release = func() {
		forget()
		end()
		os.RemoveAll(s.dir)
	}
	p := &process{Streams: o.Streams, session: s, ownFlags: o.OwnFlags}
	if p.env, err = s.environment(leaveShim(o.Env)); err != nil {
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

// Run runs the tests, prints the summary and replays the saved findings. It returns the exit code, and the runs for o.Files.
// An error of the replay comes with those runs, so that the results of the tests are not lost.
func Run(ctx context.Context, o Options) (code int, reported []page.Run, err error) {
	o.replaysSaved = true
	p, release, err := begin(ctx, &o, runsTests)
	if err != nil {
		return 0, nil, err
	}
	defer release()
	s := p.session
	code, err = p.start(ctx, &o)
	if err != nil && ctx.Err() == nil {
		return 0, nil, err
	}
	sum := summary{options: &o, workDir: s.WorkDir, exitCode: code, interrupted: ctx.Err() != nil}
	var unread error
	sum.invocations, err = load[invocation](s, invocations)
	sum.runs, unread = load[binaryRun](s, runs)
	if err := cmp.Or(err, unread); err != nil {
		return 0, nil, err
	}
	if len(sum.invocations)+len(sum.runs) == 0 && !sum.interrupted && isOtherGoCommand(o.Command) {
		return code, nil, nil
	}
	code = sum.print(o.Stderr)
	traced := sum.tracedCommand()
	if len(sum.runs) > 0 {
		if err := traced.Remember(); err != nil {
			say(o.Stderr, "show and debug will not know this trace: "+err.Error())
		}
	}
	total := sum.total()
	runsNothing := total.RunsNothing && len(sum.runs) == 0 && len(total.Omissions.BuiltForReplays) == 0
	replayed := exitPassed
	if (code == exitPassed || code == exitFailed) && !runsNothing {
		replayed, err = s.replayAfterTests(ctx, o.withoutReports(), total.Omissions)
		if err != nil {
			replayed = exitBadInput
		}
	}
	if s.WritesReports {
		if code == exitPassed {
			traced.ForgetFailures()
		}
		reported = sum.reportedRuns(traced.Runs(ctx, o.Runner, o.Files.NeedsRecords()), replayed)
	}
	return cmp.Or(code, replayed), reported, err
}

func (o *Options) withoutReports() *Options {
	other := *o
	other.Files = nil
	return &other
}

// ChangeDirectory carries out the flag -C, which the go command accepts only as the first one, and returns the other arguments.
func ChangeDirectory(args []string) ([]string, error) {
	dir := ""
	switch {
	case len(args) > 1 && args[0] == "-C":
		dir, args = args[1], args[2:]
	case len(args) > 0 && strings.HasPrefix(args[0], "-C="):
		dir, args = args[0][len("-C="):], args[1:]
	default:
		return args, nil
	}
	if err := os.Chdir(dir); err != nil {
		return nil, fmt.Errorf("-C: expected a folder: %w", err)
	}
	return args, nil
}

// nowhere is a kubeconfig for port 0, on which no server can listen. Clients that find an empty file try localhost:8080.
const nowhere = `apiVersion: v1
kind: Config
current-context: vmreplay-has-no-cluster
clusters: [{name: none, cluster: {server: "https://` + suite.NoClusterAddress + `"}}]
users: [{name: none, user: {token: none}}]
contexts: [{name: vmreplay-has-no-cluster, context: {cluster: none, user: none}}]
`

// clusterVariables lead a client to a cluster without a kubeconfig.
var clusterVariables = []string{"KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT", "KUBERNETES_MASTER", "HELM_KUBEAPISERVER"}

// environment returns the variables of all commands in the session.
func (s *session) environment(user []string) ([]string, error) {
	self, err := os.Executable()
	env, unwritten := withoutCluster(user, s.dir)
	return append(env, envSession+"="+s.dir, wire.EnvHost+"="+self, execute.RunnerProtocol), errors.Join(err, unwritten)
}

// withoutCluster returns variables that lead to no cluster. It writes their kubeconfig into dir.
func withoutCluster(user []string, dir string) ([]string, error) {
	kubeconfig := filepath.Join(dir, "kubeconfig")
	env := slices.DeleteFunc(slices.Clone(user), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(clusterVariables, name)
	})
	return append(env, "KUBECONFIG="+kubeconfig), os.WriteFile(kubeconfig, []byte(nowhere), 0o600)
}

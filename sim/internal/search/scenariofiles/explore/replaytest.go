package explore

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/fixtures"
	"github.com/vmreplay/vmreplay/sim/internal/agent/coordinator"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
	"github.com/vmreplay/vmreplay/sim/internal/finding"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/narrate"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report/timeline"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/simulator"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
	"github.com/vmreplay/vmreplay/sim/internal/search/faults"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles/replay"
	"github.com/vmreplay/vmreplay/sim/internal/search/similar"
	"github.com/vmreplay/vmreplay/sim/internal/search/simulate"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

// TestCommand is the hidden command that package replaytest runs.
const TestCommand = "beside"

// A ScenarioTest is one scenario of a user's Go test.
type ScenarioTest struct {
	// T is needed only to create synctest bubbles.
	T *testing.T
	// Argv starts the user's test binary as a controller process.
	Argv []string
	// Budget is the number of schedules to search.
	Budget int
	// Replay is the go test command for one scenario, with SCENARIO in place of its name.
	Replay string
	// Verbose prints the controllers' output and logs in the run as written, and its timeline if it
	// fails.
	Verbose bool
	// Inputs receives the paths of the files that the result depends on, for go test's cache.
	// Log receives the text for the user.
	Inputs, Log io.Writer

	remote *coordinator.Remote
	roles  map[string]coordinator.Role
}

// Run rebuilds the test binary with the patched runtime, runs the scenario at path as written,
// and then searches from it.
func (t *ScenarioTest) Run(path string) (verdict.ItemResult, error) {
	binary, warning, err := checkout.Rebuild(t.Argv[0], t.Log)
	if err != nil {
		return verdict.Rejected, err
	}
	t.Argv[0] = binary
	if warning != "" {
		fmt.Fprintln(t.Log, "warning:", warning)
	}
	s, err := t.open(path)
	if err != nil {
		return verdict.Rejected, err
	}
	defer t.remote.Close()
	sources, err := s.Simulator().Sources(path)
	if err != nil {
		return verdict.Rejected, err
	}
	if err := t.listInputs(s, sources[0]); err != nil {
		return verdict.Rejected, err
	}
	isolated := t.ensemble()
	isolated.Alone = true
	o, printed := simulator.Options{Seed: 1, Runner: t.ensemble().Run, Second: isolated.Run}, &output{}
	if t.Verbose {
		o.Runner = t.recording(printed)
	}
	r := simulator.Judge(t.T, s, checkout.None, o)
	printed.printTo(t.Log)
	replayed := similar.Search(r, nil, func(similar *run.LoadedScenario) *run.Result { return simulator.Judge(t.T, similar, checkout.None, o) })
	for _, remark := range replayed.Remarks() {
		fmt.Fprintln(t.Log, remark)
	}
	r = replayed.Run
	if r.Status != run.Judged || r.Red() {
		return t.explain(r)
	}
	if untraced := r.UntracedChecks(); len(untraced) > 0 {
		missing := capability.MissingSet{capability.QueueTracing}
		fmt.Fprintf(t.Log, "no verdict: %s could not be evaluated, because %s\n", strings.Join(untraced, " and "), missing.Explain())
		return verdict.Unreliable, nil
	}
	if reasons := replay.Untested(replayed); len(reasons) > 0 {
		return t.withoutVerdict(reasons), nil
	}
	if t.Verbose {
		t.printLogs(r.Trace)
	}
	fmt.Fprintf(t.Log, "as written: %d steps, hash %016x\n", len(r.Trace.Steps), r.Trace.Hash)
	if t.Budget == 0 || s.Grace > 0 { // a saved finding is only replayed
		return verdict.Passed, nil
	}
	return t.search(s, sources[0])
}

// Serve runs the schedules that the parent process requests on in, until in is closed.
func (t *ScenarioTest) Serve(in io.Reader, out io.Writer) error {
	return faults.Serve(simulate.Programs(t.T), in, out, func(task *faults.Assignment) (*run.LoadedScenario, *faults.Tree, error) {
		s, err := t.open(task.Path)
		return s, t.tree(), err
	})
}

// open loads a scenario and assigns its controllers of type tree to the test binary.
func (t *ScenarioTest) open(path string) (*run.LoadedScenario, error) {
	scenarios, err := new(scenariofiles.CodeSource).Load([]string{path})
	if err != nil {
		return nil, err
	}
	s := scenarios[0]
	t.remote = &coordinator.Remote{Command: func() *exec.Cmd { return exec.Command(t.Argv[0], t.Argv[1:]...) }}
	programs, err := t.remote.Programs()
	if err != nil {
		return nil, fmt.Errorf("the test binary does not start as a controller process: %w", err)
	}
	t.roles = map[string]coordinator.Role{}
	for _, c := range s.Controllers {
		if c.Type == run.TypeTree {
			t.roles[c.Name] = coordinator.Role{Remote: t.remote, Program: programs[0]}
		}
	}
	if len(t.roles) == 0 {
		return nil, fmt.Errorf("%s: expected a controller that the test runs, found none: add\n  controllers: [{name: operator, type: %s}]", s.Pos.File, run.TypeTree)
	}
	return s, nil
}

// listInputs writes the files, other than the scenario, that a run depends on.
func (t *ScenarioTest) listInputs(s *run.LoadedScenario, source scenario.Source) error {
	p, err := scenariofiles.Project(".")
	if err != nil {
		return err
	}
	for _, path := range slices.Concat([]string{p.Path, syntax.Display(source.Fixtures, ".")}, s.Simulator().CRDs(), syntax.Texts(s.Given.Stages)) {
		if path != "" {
			fmt.Fprintln(t.Inputs, path)
		}
	}
	return nil
}

func (t *ScenarioTest) tree() *faults.Tree {
	return &faults.Tree{Runner: func(string) (run.Runner, error) { return t.ensemble().Run, nil }, Test: t.replayCommand}
}

func (t *ScenarioTest) ensemble() *coordinator.Ensemble {
	return &coordinator.Ensemble{Remotes: []*coordinator.Remote{t.remote}, Roles: t.roles}
}

// explain prints why a scenario fails as it is written.
func (t *ScenarioTest) explain(r *run.Result) (verdict.ItemResult, error) {
	if t.Verbose {
		if err := timeline.Print(t.Log, r.Trace, timeline.Options{Notes: true, Fields: true}); err != nil {
			return verdict.Rejected, err
		}
	}
	scenario := r.Scenario.Metadata.Name
	if r.Status != run.Judged {
		f := render.Inconclusive(scenario, string(r.Status), r.Detail, narrate.AsWritten(r, &check.Result{}, cause.Mark{}).Faults)
		f.Replay = t.replayCommand(r.Scenario.Pos.File)
		fmt.Fprint(t.Log, f.Render(t.layout()))
		return verdict.Unreliable, nil
	}
	for _, f := range t.findings(r) {
		fmt.Fprint(t.Log, f.Render(t.layout()))
	}
	return verdict.Failed, nil
}

// search runs schedules until one fails, and saves that one beside the scenario.
func (t *ScenarioTest) search(s *run.LoadedScenario, source scenario.Source) (verdict.ItemResult, error) {
	var unsaved error
	q := &faults.Query{
		Setting:  faults.Setting{Scenario: s, Variant: checkout.None, Seed: 1, Bound: OperatorBound, AwaitsRetries: true, Tree: t.tree()},
		Simulate: simulate.Programs(t.T),
		Options:  faults.Options{Budget: t.Budget, First: true, Fixtures: fixtures.FS},
		Workers: faults.Workers{Jobs: runtime.NumCPU(), Command: func() (*exec.Cmd, error) {
			return Self(append([]string{TestCommand, "--worker", s.Pos.File, "--"}, t.Argv...)...)
		}},
		Found: func(running *faults.Search, f *finding.Finding) {
			if unsaved = running.Write(f, source, filepath.Dir(s.Pos.File)); f.File != "" {
				f.Replay = t.replayCommand(f.File)
			}
		},
	}
	if s.Seed != nil {
		q.Setting.Seed = *s.Seed
	}
	found, err := faults.Drive(context.Background(), q)
	if err != nil {
		return verdict.Rejected, err
	}
	fmt.Fprintf(t.Log, "searched: %s, %d failed\n", render.Plural(found.Schedules.Total(), "schedule"), found.Schedules.Red)
	found.Module = moduleFolder()
	shown := finding.Summarize([]*finding.Report{found}).Searches[0]
	for _, f := range slices.Concat(shown.Findings, shown.Inconclusive) {
		fmt.Fprint(t.Log, f.Render(t.layout()))
	}
	record := verdict.NewRecord()
	record.Set(SearchItem(found.Path, found.Scenario, found.Variant), verdict.Passed, "")
	RecordFindings(record, []*finding.Report{found}, consequence.Unknown)
	if reasons := neverReached(found); record.Passed() && len(reasons) > 0 {
		return t.withoutVerdict(reasons), unsaved
	}
	return record.Result(), unsaved
}

// withoutVerdict prints which parts of a scenario have tested nothing.
func (t *ScenarioTest) withoutVerdict(reasons []string) verdict.ItemResult {
	for _, reason := range reasons {
		fmt.Fprintln(t.Log, "no verdict:", reason)
	}
	return verdict.Unfinished
}

func (t *ScenarioTest) layout() render.Layout { return render.Layout{Verbose: t.Verbose} }

// replayCommand returns the go test command for the scenario at path.
func (t *ScenarioTest) replayCommand(path string) string {
	return strings.ReplaceAll(t.Replay, "SCENARIO", strings.TrimSuffix(filepath.Base(path), ".yaml"))
}

package initcmd

import (
	"context"
	_ "embed"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"text/template"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/command/initcmd/testtarget"
	"github.com/vmreplay/vmreplay/sim/internal/finding/consequence"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/history/campaign"
	"github.com/vmreplay/vmreplay/sim/internal/history/pipeline"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup"
	"github.com/vmreplay/vmreplay/sim/internal/history/workspace"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/search/scenariofiles"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/packages"
	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

//go:embed setup.txt
var setupText string

// An InitSetup describes how CI runs vmreplay in a repository that init has set up.
type InitSetup struct {
	// Run replays the scenarios, Test runs the envtest suites, and Diff compares a pull request with its base.
	// Run and Diff are empty if init has set up only the suites.
	Run, Test, Diff string
	// Search looks for bugs in all of the code.
	Search string
	// Gate searches the suites for the races that a pull request adds, once a template has added --base. It is empty if Diff
	// is set. Otherwise the workflow also runs Search every night.
	Gate string
	// HasSuites reports that the module has an envtest suite.
	HasSuites bool
	// HasSubmodules reports that the git repository has submodules.
	HasSubmodules bool
	// Make names the targets of the module's Makefile that the commands for suites wrap.
	Make testtarget.TargetChoice
	// Scenarios is the folder of the generated scenarios, quoted for a shell. It leaves out the saved
	// findings, which fail even if the baseline accepts them.
	Scenarios string
	// Dir is the folder in which it runs, relative to the root of the git repository.
	Dir string
	// Go is the Go release that builds both vmreplay and the operator, such as "1.27".
	Go string
	// Version is the version of vmreplay to install.
	Version string
	// GoMod is the operator's go.mod, relative to the root of the git repository.
	GoMod string
	// Branches names the default branch, as the items of a YAML list.
	Branches string
	// OtherBranch is the value of --branch, unless that is the default branch. Branches then names it.
	OtherBranch string
	// GuessedBranch, if set, has the module while the default branch lacks it. It changes only the instructions.
	GuessedBranch string
	// Paths, if set, are the patterns of the only files for which the workflow runs, apart from its own.
	Paths []string
	// OwnWorkflow is the user's workflow that init has left in place of its own, relative to the root of the git repository.
	OwnWorkflow string

	// root is the root of the git repository.
	root string
	// command is what Test, and for suites also Gate and Search, have in common.
	command suiteCommand
}

func setupOf(p *pipeline.Pipeline, baseline string) *InitSetup {
	dir := p.Subject.Operator.Dir
	args := []string{"--baseline", run.SeenFrom(dir, baseline)}
	if p.Searcher.Budget != campaign.DefaultBudget {
		args = append(args, "--budget", strconv.Itoa(p.Searcher.Budget))
	}
	if len(p.Subject.Choice.Kinds) > 0 {
		args = append(args, "--kind", strings.Join(p.Subject.Choice.Kinds, ","))
	}
	if p.Subject.Choice.Deployment != "" {
		args = append(args, "--deployment", p.Subject.Choice.Deployment)
	}
	if p.Options.RBAC == setup.RBACOn || p.Options.RBAC == setup.RBACOff {
		args = append(args, "--rbac", p.Options.RBAC)
	}
	module := source.ModuleOf(filepath.Join(dir, p.Subject.Operator.Programs[0].Dir))
	s := suitesSetup(p.Scope.Context(), dir, module)
	s.Gate = ""
	s.Run = "vmreplay run --strict --report github"
	s.Diff = "vmreplay diff" + scenariofiles.ShellArgs(args) + " --fail-on " + consequence.Regression.String() +
		` --report github --format summary >> "$GITHUB_STEP_SUMMARY"`
	s.Search = "vmreplay try" + scenariofiles.ShellArgs(args)
	s.Scenarios = shellword.Quote(run.SeenFrom(dir, workspace.ScenariosIn(p.Folders.Keep)))
	return s
}

// suitesSetup returns the setup that runs only the suites of a module, with commands that start in dir.
func suitesSetup(ctx context.Context, dir, module string) *InitSetup {
	root := render.RepositoryRoot(dir)
	selections := packages.SelectSuites(ctx, module)
	s := &InitSetup{
		HasSuites:     len(selections) > 0,
		HasSubmodules: userfile.Exists(filepath.Join(root, ".gitmodules")),
		Dir:           run.SeenFrom(root, dir),
		Go:            goRelease(module),
		Version:       ownVersion(),
		GoMod:         run.SeenFrom(root, filepath.Join(module, "go.mod")),
		Branches:      defaultBranches(ctx, dir),
		root:          root,
	}
	var strict []string // without a suite, --strict would always fail
	if s.HasSuites {
		strict = []string{"--strict"}
		s.Make = testtarget.Choose(module, suitesOf(ctx, module))
	}
	s.command = commandFor(run.SeenFrom(dir, module), s.Make, selections)
	s.Test = s.command.line(strict...)
	s.Search = s.command.line("--for", "15m")
	s.Gate = s.command.line()
	return s
}

// defaultBranches returns the default branch of the remote "origin", or the usual names if git does not know it.
func defaultBranches(ctx context.Context, dir string) string {
	ref, err := revision.Command(ctx, dir, "symbolic-ref", "--quiet", "refs/remotes/origin/HEAD").Output()
	if branch, ok := strings.CutPrefix(strings.TrimSpace(string(ref)), "refs/remotes/origin/"); ok && err == nil {
		return strconv.Quote(branch)
	}
	return "main, master"
}

// goRelease returns the newer of the Go that built vmreplay and the one that a module requires. The
// module's own go line may be too old for vmreplay.
func goRelease(module string) string {
	release := version.Lang(runtime.Version())
	if text, err := os.ReadFile(filepath.Join(module, "go.mod")); err == nil {
		if f, err := modfile.ParseLax("go.mod", text, nil); err == nil && f.Go != nil && version.Compare("go"+f.Go.Version, release) > 0 {
			release = version.Lang("go" + f.Go.Version)
		}
	}
	return strings.TrimPrefix(release, "go")
}

// ownVersion returns the version from which go install builds this program again, or "latest" for
// a build of a modified checkout.
func ownVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && semver.IsValid(info.Main.Version) && semver.Build(info.Main.Version) == "" {
		return info.Main.Version
	}
	return "latest"
}

// Instructions says which commands check a pull request, and what else the user can add.
func (s *InitSetup) Instructions() string { return s.fill(setupText) }

// fill executes one of the embedded templates.
func (s *InitSetup) fill(text string) string {
	var b strings.Builder
	// A workflow uses double braces for its own expressions, in which a string has single quotes.
	expression := func(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
	// Flags after a wrapped command would belong to that command.
	withFlags := func(flags, command string) string {
		return strings.Replace(command, " --suites", " --suites "+flags, 1)
	}
	functions := template.FuncMap{"expression": expression, "quote": shellword.Quote, "withFlags": withFlags}
	parsed := template.Must(template.New("").Delims("<<", ">>").Funcs(functions).Parse(text))
	if err := parsed.Execute(&b, s); err != nil {
		panic(fmt.Sprint("cannot render a template of vmreplay init: ", err))
	}
	return b.String()
}

//go:build tools

package layout

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file checks that the gate and the night together run every Go test. It asks make for the commands, and so needs the
// tag tools. hack/bats/night.bats checks the same for the bats tests.

// A goTestCall is a go test command of the Makefile.
type goTestCall struct {
	tags, packages []string
	// filters are the flags that can leave out a test.
	filters []string
}

// outputOf runs a command at the top of the repository.
func outputOf(t *testing.T, name string, args ...string) string {
	t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Dir = filepath.Join(simDir, "..")
	// If make has started this test, its variables may select fewer packages.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(entry string) bool {
		variable, _, _ := strings.Cut(entry, "=")
		return variable == "MAKEFLAGS" || variable == "PACKAGES"
	})
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %q: %v", name, args, err)
	}
	return string(out)
}

// goTestOf returns the go test command that a target of make runs.
func goTestOf(t *testing.T, target string) (call goTestCall) {
	t.Helper()
	_, command, isFound := strings.Cut(outputOf(t, "make", "--dry-run", target), " test -json ")
	if !isFound {
		t.Fatalf("expected make %s to run go test -json, found no such command", target)
	}
	command, _, _ = strings.Cut(command, " | ")
	args := strings.Fields(command)
	for i, arg := range args {
		flag, _, _ := strings.Cut(arg, "=")
		switch {
		case flag == "-tags":
			call.tags = strings.Split(args[i+1], ",")
		case slices.Contains([]string{"-run", "-skip", "-short"}, flag):
			call.filters = append(call.filters, arg)
		case strings.HasPrefix(arg, "./"):
			call.packages = append(call.packages, arg)
		}
	}
	return call
}

// builds reports whether the command compiles a test file on Linux, where the gate runs.
func (c goTestCall) builds(t *testing.T, file string) bool {
	t.Helper()
	linux := build.Default
	linux.GOOS = "linux"
	linux.BuildTags = c.tags
	hasTags, err := linux.MatchFile(filepath.Join(simDir, "..", path.Dir(file)), path.Base(file))
	if err != nil {
		t.Fatal(err)
	}
	hasPackage := slices.Contains(c.packages, "./...") || slices.Contains(c.packages, "./"+path.Dir(file))
	return hasTags && hasPackage
}

// ownTestFiles returns vmreplay's Go test files. The tests of fixtures and of test data are inputs of those.
func ownTestFiles(t *testing.T) (all []string) {
	t.Helper()
	err := fs.WalkDir(repository, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := file != "." && strings.HasPrefix(d.Name(), ".")
		isInput := file == "fixtures/examples" || d.Name() == "testdata" || d.Name() == "node_modules"
		isLeftOut := isHidden || isInput
		if d.IsDir() && isLeftOut {
			return fs.SkipDir
		}
		if strings.HasSuffix(file, "_test.go") {
			all = append(all, file)
		}
		return nil
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("expected test files, found %d: %v", len(all), err)
	}
	return all
}

func TestTheGateRunsEveryTestFileWithoutAFilter(t *testing.T) {
	for _, target := range []string{"test-go", "conformance", "night-conformance"} {
		if filters := goTestOf(t, target).filters; filters != nil {
			t.Errorf("expected make %s to run all tests of its packages, found the filter %q", target, filters)
		}
	}
	ordinary := goTestOf(t, "test-go")
	conformance := goTestOf(t, "conformance")
	for _, file := range ownTestFiles(t) {
		if !ordinary.builds(t, file) && !conformance.builds(t, file) {
			t.Errorf("expected make test or make conformance to build %s, found that neither has its package and its tags", file)
		}
	}
}

// dependsOnTheNight reports whether a declaration asks whether the night is running.
func dependsOnTheNight(declaration ast.Decl) (depends bool) {
	ast.Inspect(declaration, func(n ast.Node) bool {
		if expression, ok := n.(ast.Expr); ok {
			text := types.ExprString(expression)
			depends = depends || text == "night.Enabled" || text == `os.Getenv("VMREPLAY_NIGHT")`
		}
		return !depends
	})
	return depends
}

func TestTheNightRunsEveryTestThatDependsOnIt(t *testing.T) {
	args := strings.Fields(outputOf(t, "hack/ci/nightly-tests.sh"))
	selected := regexp.MustCompile(strings.TrimPrefix(args[0], "-run="))
	night := goTestOf(t, "night-go")
	night.packages = args[1:]
	checked := 0
	for _, file := range ownTestFiles(t) {
		text, err := fs.ReadFile(repository, file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(strings.ToLower(string(text)), "night") {
			continue
		}
		positions := token.NewFileSet()
		syntax, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range syntax.Decls {
			if !dependsOnTheNight(declaration) {
				continue
			}
			checked++
			function, isFunction := declaration.(*ast.FuncDecl)
			if !isFunction || !selected.MatchString(function.Name.Name) || !night.builds(t, file) {
				t.Errorf("%s: expected make night-go to run this code, found no such test: call night.Enabled in the test function itself", positions.Position(declaration.Pos()))
			}
		}
	}
	if checked == 0 {
		t.Error("expected tests that depend on the night, found none: has the name of night.Enabled changed?")
	}
}

package layout

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// otherProcesses lists the files and folders of sim whose code ends another process than vmreplay's command line.
var otherProcesses = []string{
	"lockstep/", "internal/agent/", "internal/suite/testbinary/", // compiled into users' programs
	"internal/scenario/simulator/realtime/sandbox_supervisor_linux.go", // process 1 of a sandbox
}

// exitCallers lists, for each function that ends the process or makes an exit code without a record, the files and folders of
// sim that may use it.
var exitCallers = map[string][]string{
	"os.Exit":          append([]string{"cmd/vmreplay/internal/cli/process.go", "cmd/vmreplay/internal/cli/signals.go", "cmd/vmreplay/internal/testcmd/gotest.go"}, otherProcesses...),
	"syscall.Exit":     otherProcesses,
	"log.Fatal":        nil,
	"log.Fatalf":       nil,
	"verdict.Done":     {"cmd/vmreplay/internal/cli/exit_code.go"},
	"verdict.Relay":    {"cmd/vmreplay/internal/cli/exit_code.go"},
	"verdict.Signaled": {"cmd/vmreplay/internal/cli/signals.go", "cmd/vmreplay/internal/servecmd/serve_exec.go"},
	"a.Relay":          {"cmd/vmreplay/internal/testcmd/gotest.go", "cmd/vmreplay/internal/servecmd/serve_exec.go", "cmd/vmreplay/internal/testcmd/test.go"},
}

// exitCodeUses returns the places in a file that decide an exit code outside package verdict. name is relative to sim.
func exitCodeUses(name string, file *ast.File) (all []ast.Node) {
	isIn := func(places []string) bool {
		return slices.ContainsFunc(places, func(place string) bool { return strings.HasPrefix(name, place) })
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.SelectorExpr:
			if allowed, isRestricted := exitCallers[types.ExprString(n)]; isRestricted && !isIn(allowed) {
				all = append(all, n)
			}
		case *ast.GenDecl:
			if n.Tok == token.CONST && !isIn(otherProcesses) {
				all = append(all, exitConstants(n)...)
			}
		}
		return true
	})
	return all
}

// exitCodeName matches names such as exitFailed, but not states such as Exited.
var exitCodeName = regexp.MustCompile(`^[eE]xit[A-Z]`)

// exitConstants returns the constants of a declaration that are named like an exit code, and are plain numbers.
func exitConstants(decl *ast.GenDecl) (all []ast.Node) {
	var values []ast.Expr // a constant without a value repeats the one before
	for _, spec := range decl.Specs {
		constant := spec.(*ast.ValueSpec)
		if len(constant.Values) > 0 {
			values = constant.Values
		}
		for i, name := range constant.Names {
			value := types.ExprString(values[i])
			_, notNumber := strconv.Atoi(value)
			isNumber := notNumber == nil || strings.HasPrefix(value, "iota")
			if isNumber && exitCodeName.MatchString(name.Name) {
				all = append(all, name)
			}
		}
	}
	return all
}

func TestOnlyPackageVerdictDecidesExitCodes(t *testing.T) {
	files := token.NewFileSet()
	const sample = `package p; const (exitOK = iota; exitFailed; exitHeader = "X"); func f() { os.Exit(verdict.Done().Int()) }`
	if file, err := parser.ParseFile(files, "", sample, 0); err != nil || len(exitCodeUses("p/p.go", file)) != 4 {
		t.Fatalf("expected two constants and two calls to be found in %s: %v", sample, err)
	}
	for dir, p := range listPackages(t) {
		for _, base := range p.GoFiles {
			file, err := parser.ParseFile(files, filepath.Join(p.Dir, base), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, use := range exitCodeUses(path.Join(dir, base), file) {
				t.Errorf("%s decides an exit code: record a result in a verdict.Record instead", files.Position(use.Pos()))
			}
		}
	}
}

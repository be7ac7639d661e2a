package mutants

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/instrument"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// Variable is the environment variable that enables a mutant by name.
const Variable = "VMREPLAY_MUTANT"

// A Subject is a controller and the mutants planted in it.
type Subject struct {
	// Folder is the controller's directory in the module, and Package its package name.
	Folder, Package string
	// Variant is the variant that gets the mutants. The Scenarios are searched in order for each
	// mutant, with at most Budget schedules per scenario.
	Variant   string
	Scenarios []string
	Budget    int
	Mutants   []Mutant
}

// Subjects returns all controllers under mutation, with their mutants. Mutant names are unique
// across them.
func Subjects() []Subject { return []Subject{Migrations(), Machines()} }

// A Mutant is one planted bug.
type Mutant struct {
	Name string
	File string // source file to mutate, in the controller's directory
	// Old is the text to replace, which occurs once in File. In its replacement New, MUTANT stands
	// for the condition that this mutant is enabled.
	Old, New string
	// Budget, if not 0, overrides the controller's limit on schedules per scenario
	// (Subject.Budget). A search tries failing requests only after all faults of watch events.
	Budget int
	// Scenario, if not empty, replaces the controller's usual scenarios (Subject.Scenarios), which
	// do not reach the mutated code.
	Scenario string
	// Survives, if not empty, explains why no search of these scenarios finds the mutant.
	Survives string
}

// scenarios returns the scenarios in which the search looks for a mutant.
func (s *Subject) scenarios(m *Mutant) []string {
	if m.Scenario != "" {
		return []string{m.Scenario}
	}
	return s.Scenarios
}

// before returns a mutant that inserts text in front of the source text "old".
func before(name, file, old, text string) Mutant {
	return Mutant{Name: name, File: file, Old: old, New: text + old}
}

// selectorFile is the file that the overlay adds to a controller to read Variable.
const selectorFile = `package %s

import "os"

var mutant = os.Getenv("` + Variable + `")
`

// Overlay writes the mutated sources to dir and returns a file for `go build -overlay` that
// includes them. root is the module's directory.
func Overlay(root, dir string, subjects []Subject) (file string, err error) {
	replace := map[string]string{}
	for _, s := range subjects {
		texts, err := s.edited(root)
		if err != nil {
			return "", err
		}
		texts["mutant.go"] = fmt.Sprintf(selectorFile, s.Package)
		for name, text := range texts {
			text := instrument.Traced([]byte(text), s.Folder+"/"+name, "github.com/vmreplay/vmreplay/sim/internal/agent/tracing")
			path := filepath.Join(dir, s.Package+"-"+name)
			replace[filepath.Join(root, s.Folder, name)] = path
			if err := os.WriteFile(path, text, 0o644); err != nil {
				return "", err
			}
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file = filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, overlay, 0o644)
}

// function returns the name, as in a stack trace, of the function that contains a mutant.
func (s *Subject) function(root string, m *Mutant) (string, error) {
	path := filepath.Join(root, s.Folder, m.File)
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, text, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	// Locate the mutant by the last character of the text that it replaces, ignoring trailing
	// newlines and braces.
	at := files.File(file.Pos()).Pos(strings.Index(string(text), m.Old) + len(strings.TrimRight(m.Old, "\n}")) - 1)
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || at < f.Pos() || at >= f.End() {
			continue
		}
		return source.FunctionName(f), nil
	}
	return "", fmt.Errorf("mutant %s: expected its text inside a function", m.Name)
}

// edited returns the controller's files by name, with all mutants applied.
func (s *Subject) edited(root string) (map[string]string, error) {
	texts := map[string]string{}
	files, err := filepath.Glob(filepath.Join(root, s.Folder, "*.go"))
	if err != nil {
		return nil, err
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		texts[filepath.Base(path)] = string(text) // includes test files, which are not built
	}
	for _, m := range s.Mutants {
		text := texts[m.File]
		if n := strings.Count(text, m.Old); n != 1 {
			return nil, fmt.Errorf("mutant %s: expected its text once in %s, found it %d times:\n%s", m.Name, m.File, n, m.Old)
		}
		texts[m.File] = strings.Replace(text, m.Old, strings.ReplaceAll(m.New, "MUTANT", "mutant == "+strconv.Quote(m.Name)), 1)
	}
	return texts, nil
}

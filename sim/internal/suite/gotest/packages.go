package gotest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/build/gocmd"
	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

const ginkgoPackage = "github.com/onsi/ginkgo/v2"

// A listedPackage is an entry of go list -test.
type listedPackage struct {
	ImportPath, Dir, ForTest string
	Match, Imports, Deps     []string
	DepOnly                  bool
	Error                    *struct{}
	DepsErrors               []struct{}
}

func (l listedPackage) hasErrors() bool { return l.Error != nil || l.DepsErrors != nil }

// hasPackage reports whether some import paths from go list name a package. That command writes "path [other.test]" for a
// package that is compiled again for a test: the package under test, and each one that imports it.
func hasPackage(listed []string, importPath string) bool {
	return slices.ContainsFunc(listed, func(one string) bool { return one == importPath || strings.HasPrefix(one, importPath+" [") })
}

// A selection holds the import paths that the patterns of go test match.
type selection struct {
	// suites are simulated. The packages in onRealEnvtest link envtest, but vmreplay.yaml keeps them out of the simulation.
	suites, onRealEnvtest []string
	ordinary, untested    []string
	// broken packages cannot be loaded, so any of them may be a suite. go test says why.
	broken []string
	// otherSpecs reports that a package outside the simulation uses Ginkgo.
	otherSpecs bool
	// suiteImports holds the import paths of all packages that the suites link.
	suiteImports map[string]bool
	// otherImports is the same for the packages outside the simulation.
	otherImports map[string]bool
}

func (s *selection) addOtherImports(dependencies ...string) {
	if s.otherImports == nil {
		s.otherImports = map[string]bool{}
	}
	for _, listed := range dependencies {
		s.otherImports[gocmd.PlainImportPath(listed)] = true
	}
}

func (s *selection) addSuite(importPath string, dependencies []string) {
	s.suites = append(s.suites, importPath)
	if s.suiteImports == nil {
		s.suiteImports = map[string]bool{}
	}
	for _, listed := range dependencies {
		s.suiteImports[gocmd.PlainImportPath(listed)] = true
	}
}

// goList runs go list with arguments that ask for JSON.
func (p *process) goList(ctx context.Context, args []string) ([]listedPackage, error) {
	var out bytes.Buffer
	cmd := p.command("go", append([]string{"list"}, args...)...)
	cmd.Stdout = &out
	cmd.Env = append([]string{"GOGC=400"}, cmd.Environ()...) // as for builds; the user's value comes later, and wins
	if code, err := p.wait(ctx, cmd); err != nil {
		return nil, err
	} else if code != 0 {
		return nil, fmt.Errorf("go list has failed with exit code %d, as go test would: correct the packages or the flags as its message above says", code)
	}
	var all []listedPackage
	for decoder := json.NewDecoder(&out); decoder.More(); {
		var one listedPackage
		if err := decoder.Decode(&one); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, one)
	}
	return all, nil
}

// classify sorts packages by how they run.
func classify(all []listedPackage, simulated scope, tags []string) (s selection) {
	for _, p := range all {
		if p.Match == nil || p.ForTest != "" {
			continue
		}
		binary := indexOfBinary(all, p)
		linksEnvtest := binary >= 0 && hasPackage(all[binary].Deps, libraries.Envtest)
		switch {
		case binary < 0 && !p.hasErrors():
			s.untested = append(s.untested, p.ImportPath)
		case binary < 0:
			s.broken = append(s.broken, p.ImportPath)
		case !linksEnvtest && (p.hasErrors() || all[binary].hasErrors()):
			s.broken = append(s.broken, p.ImportPath)
		case !linksEnvtest && !simulated.includes(p, tags):
			s.ordinary = append(s.ordinary, p.ImportPath)
		case MatchesAny(simulated.RealEnvtest, p.Dir):
			s.onRealEnvtest = append(s.onRealEnvtest, p.ImportPath)
		default:
			s.addSuite(p.ImportPath, all[binary].Deps)
			continue
		}
		if binary >= 0 {
			s.addOtherImports(all[binary].Deps...)
		}
		s.otherSpecs = s.otherSpecs || binary >= 0 && hasPackage(all[binary].Deps, ginkgoPackage)
	}
	return s
}

// indexOfBinary returns the index of a package's test binary, or -1.
func indexOfBinary(all []listedPackage, p listedPackage) int {
	return slices.IndexFunc(all, func(b listedPackage) bool { return b.ImportPath == p.ImportPath+".test" })
}

func matchesFolder(pattern, dir string) bool {
	root, withSubfolders := strings.CutSuffix(pattern, "/...")
	rel, err := filepath.Rel(userfile.RealPath(root), userfile.RealPath(dir))
	return err == nil && (rel == "." || withSubfolders && filepath.IsLocal(rel))
}

package packages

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
	"github.com/vmreplay/vmreplay/sim/internal/suite/console"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch/child"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

const (
	ginkgoPackage    = "github.com/onsi/ginkgo/v2"
	clientsetPackage = "k8s.io/client-go/kubernetes"
)

// A GoListEntry is an entry of go list -test.
type GoListEntry struct {
	ImportPath, Name, Dir, ForTest string
	Match, Imports, Deps           []string
	DepOnly                        bool
	Error                          *struct{}
	DepsErrors                     []struct{}
	// Folders holds the folder of each of Deps. Only ListWithDeps sets it.
	Folders []string
	// linksClientset reports that the package depends on clientsetPackage. Only ListWithDeps sets it.
	linksClientset bool
}

// HasErrors reports whether the package or one of its dependencies cannot be loaded.
func (l GoListEntry) HasErrors() bool { return l.Error != nil || l.DepsErrors != nil }

// HasPackage reports whether some import paths from go list name a package. That command writes "path [other.test]" for a
// package that is compiled again for a test: the package under test, and each one that imports it.
func HasPackage(listed []string, importPath string) bool {
	return slices.ContainsFunc(listed, func(one string) bool { return one == importPath || strings.HasPrefix(one, importPath+" [") })
}

// A PackageSelection holds the import paths that the patterns of go test match.
type PackageSelection struct {
	// Suites are simulated. The packages in onRealEnvtest link envtest, but vmreplay.yaml keeps them out of the simulation.
	Suites, OnRealEnvtest []string
	Ordinary, Untested    []string
	// Broken packages cannot be loaded, so any of them may be a suite. go test says why.
	Broken []string
	// OtherSpecs reports that a package outside the simulation uses Ginkgo.
	OtherSpecs bool
	// SuiteImports holds the import paths of all packages that the suites link.
	SuiteImports map[string]bool
	// CodeLinksClientset is that of build.SuiteTests, for the suites.
	CodeLinksClientset bool
	// OtherImports is like SuiteImports, for the packages outside the simulation.
	OtherImports map[string]bool
}

// AddOtherImports enters the dependencies of a package outside the simulation.
func (s *PackageSelection) AddOtherImports(dependencies ...string) {
	if s.OtherImports == nil {
		s.OtherImports = map[string]bool{}
	}
	for _, listed := range dependencies {
		s.OtherImports[gocmd.PlainImportPath(listed)] = true
	}
}

// AddSuite enters a simulated package with the dependencies of its test binary.
func (s *PackageSelection) AddSuite(importPath string, dependencies []string) {
	s.Suites = append(s.Suites, importPath)
	if s.SuiteImports == nil {
		s.SuiteImports = map[string]bool{}
	}
	for _, listed := range dependencies {
		s.SuiteImports[gocmd.PlainImportPath(listed)] = true
	}
}

// goList runs go list with arguments that ask for JSON.
func (p PackageLister) goList(ctx context.Context, args []string) ([]GoListEntry, error) {
	var out bytes.Buffer
	cmd := p.Command("go", append([]string{"list"}, args...)...)
	cmd.Stdout = &out
	cmd.Env = append([]string{"GOGC=400"}, cmd.Environ()...) // as for builds; the user's value comes later, and wins
	if code, err := p.Wait(ctx, cmd); err != nil {
		return nil, err
	} else if code != 0 {
		return nil, fmt.Errorf("go list has failed with exit code %d, as go test would: correct the packages or the flags as its message above says", code)
	}
	var all []GoListEntry
	for decoder := json.NewDecoder(&out); decoder.More(); {
		var one GoListEntry
		if err := decoder.Decode(&one); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, one)
	}
	return all, nil
}

// Classify sorts packages by how they run.
func Classify(all []GoListEntry, simulated SimulationScope, tags []string) (s PackageSelection) {
	for _, p := range all {
		if p.Match == nil || p.ForTest != "" {
			continue
		}
		binary := IndexOfBinary(all, p)
		linksEnvtest := binary >= 0 && HasPackage(all[binary].Deps, libraries.Envtest)
		hasErrors := binary < 0 || p.HasErrors() || all[binary].HasErrors()
		switch {
		case binary < 0 && !p.HasErrors():
			s.Untested = append(s.Untested, p.ImportPath)
		case binary < 0:
			s.Broken = append(s.Broken, p.ImportPath)
		case !linksEnvtest && hasErrors:
			s.Broken = append(s.Broken, p.ImportPath)
		case !linksEnvtest && !simulated.includes(p, tags):
			s.Ordinary = append(s.Ordinary, p.ImportPath)
		case MatchesAny(simulated.RealEnvtest, p.Dir):
			s.OnRealEnvtest = append(s.OnRealEnvtest, p.ImportPath)
		default:
			s.AddSuite(p.ImportPath, all[binary].Deps)
			s.CodeLinksClientset = s.CodeLinksClientset || p.linksClientset
			continue
		}
		if binary >= 0 {
			s.AddOtherImports(all[binary].Deps...)
			s.OtherSpecs = s.OtherSpecs || HasPackage(all[binary].Deps, ginkgoPackage)
		}
	}
	return s
}

// IndexOfBinary returns the index of a package's test binary, or -1.
func IndexOfBinary(all []GoListEntry, p GoListEntry) int {
	return slices.IndexFunc(all, func(b GoListEntry) bool { return b.ImportPath == p.ImportPath+".test" })
}

func matchesFolder(pattern, dir string) bool {
	root, withSubfolders := strings.CutSuffix(pattern, "/...")
	rel, err := filepath.Rel(userfile.RealPath(root), userfile.RealPath(dir))
	if err != nil {
		return false
	}
	isSubfolder := withSubfolders && filepath.IsLocal(rel)
	return rel == "." || isSubfolder
}

// A PackageLister asks the go command about packages.
type PackageLister struct {
	child.ProcessStarter
	Scope SimulationScope
}

// Quiet returns a lister that discards the messages of the go command, for questions whose errors go test reports too.
func (p PackageLister) Quiet() PackageLister {
	p.Streams = console.Streams{}
	return p
}

// SuiteFolders returns the folders of the suites, without symbolic links. all is what classify has read.
func (s *PackageSelection) SuiteFolders(all []GoListEntry) (dirs []string) {
	for _, l := range all {
		if slices.Contains(s.Suites, l.ImportPath) {
			dirs = append(dirs, userfile.RealPath(l.Dir))
		}
	}
	return dirs
}

package discover

import (
	"bytes"
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// A Program is a main package of the repository.
type Program struct {
	Dir string
	// Flags are the go build flags that the repository uses for the program: build tags and the
	// linker flags that set its version.
	Flags []string
	// Why lists the evidence that the program is, or is not, the operator. Each entry completes
	// "the program ...".
	Why   []string
	score int
}

// goCode is the import graph of a repository's Go packages, and what the scan noticed in their files.
type goCode struct {
	dir          string
	mains        map[string][]string // the imports of each main package, by folder
	packages     map[string][]string // the imports of each other package, by folder
	managers     []string            // the folders of the packages that create a controller-runtime manager
	hasGatesFlag bool                // some Go file mentions the flag --feature-gates
}

// module returns the module path, or "" for the root of a Go workspace, which has no go.mod.
func (code *goCode) module() string { return source.ModulePath(code.dir) }

// addGoFile records a Go file's imports, and whether it creates a manager or has the flag --feature-gates.
func (code *goCode) addGoFile(folder string, text []byte) {
	code.hasGatesFlag = code.hasGatesFlag || bytes.Contains(text, []byte(`"feature-gates"`))
	mayCreate := bytes.Contains(text, []byte(".New(")) || bytes.Contains(text, []byte(".NewManager(")) // much faster than the pattern
	if mayCreate && newManager.Match(text) && !slices.Contains(code.managers, folder) {
		code.managers = append(code.managers, folder)
	}
	pkg, imported, err := source.Header(text)
	if err != nil {
		return // skip a file that does not parse; the compiler reports the error later
	}
	imports := code.packages
	if pkg == "main" {
		imports = code.mains
	}
	imports[folder] = append(imports[folder], "")
	imports[folder] = append(imports[folder], imported...)
}

// newManager matches a call that creates a controller-runtime manager.
var newManager = regexp.MustCompile(`\b(ctrl|controllerruntime|manager)\.New(Manager)?\(`)

// createsManager reports whether an imported package of the module creates a manager. It follows
// imports to the given depth.
func (code *goCode) createsManager(imports []string, module string, depth int) bool {
	return slices.ContainsFunc(imports, func(i string) bool {
		own, isOwn := strings.CutPrefix(i, module+"/")
		return isOwn && (slices.Contains(code.managers, own) || depth > 1 && code.createsManager(code.packages[own], module, depth-1))
	})
}

// toolWords mark the paths of development tools and clients.
var toolWords = []string{"hack", "test", "e2e", "example", "docs", "tools", "gen", "kubectl", "cli", "plugin"}

// rankPrograms returns the main packages, the most likely operator first.
func (repo *repository) rankPrograms() (all []Program) {
	module := repo.code.module()
	for folder, imports := range repo.code.mains {
		p := Program{Dir: folder}
		rate := func(points int, why string, found bool) {
			if found {
				p.score += points
				p.Why = append(p.Why, why)
			}
		}
		rate(5, "creates a manager", slices.ContainsFunc(imports, func(i string) bool {
			return i == "sigs.k8s.io/controller-runtime" || strings.HasSuffix(i, "controller-runtime/pkg/manager")
		}) || repo.code.createsManager(imports, module, 2))
		rate(3, "uses leader election", slices.ContainsFunc(imports, func(i string) bool { return strings.HasSuffix(i, "/leaderelection") }))
		rate(2, "imports controllers", slices.ContainsFunc(imports, func(i string) bool {
			return !strings.Contains(i, "controller-runtime") && slices.ContainsFunc(strings.Split(i, "/"), func(part string) bool {
				return strings.HasPrefix(part, "controller") || strings.HasPrefix(part, "reconciler") || part == "operator"
			})
		}))
		lines := buildLines(repo.buildScripts, folder, module)
		rate(4, "is built by a Dockerfile or Makefile", lines != nil)
		p.Flags = buildTags(repo.buildScripts, lines)
		rate(2, "is in kubebuilder's default location", folder == "." || folder == "cmd")
		name := filepath.Base(folder)
		rate(4, "is named like an operator or the project", slices.Contains(operatorWords, name) || name == filepath.Base(repo.dir))
		rate(1, "has a name that ends like an operator's", slices.ContainsFunc(operatorWords, func(role string) bool { return strings.HasSuffix(name, "-"+role) }))
		rate(5, "has a Helm chart in its folder", slices.ContainsFunc(repo.charts, func(chart string) bool { return strings.HasPrefix(chart, folder+"/") }))
		rate(-9, "looks like a development tool", repo.locate(folder).has(toolWords...))
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b Program) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(words(a.Dir)), len(words(b.Dir))), strings.Compare(a.Dir, b.Dir))
	})
	return all
}

// maxOtherPrograms bounds the programs that are built because the first has not read the sample.
const maxOtherPrograms = 3

// OtherControllers returns the folders of the programs that contain controllers and do not run, the likeliest first. The
// ranking of programs only orders them: a run shows which one watches a kind.
func OtherControllers(o *Operator) (all []string) {
	for _, p := range o.Programs[1:] {
		runs := slices.ContainsFunc(o.Companions, func(c Companion) bool { return c.Program == p.Dir })
		if !runs && len(all) < maxOtherPrograms && o.repo.code.hasControllers(o.repo.code.closure(p.Dir)) {
			all = append(all, p.Dir)
		}
	}
	return all
}

// moveToFront makes the program at index i the first one, which is the operator.
func moveToFront(programs []Program, i int) {
	chosen := programs[i]
	copy(programs[1:i+1], programs[:i])
	programs[0] = chosen
}

func programDirs(programs []Program) string {
	var all []string
	for _, p := range programs {
		all = append(all, p.Dir)
	}
	return cmp.Or(strings.Join(all, ", "), "none")
}

// programStartedBy returns the index of the program whose folder has the name of the container's
// command, or -1. It ignores tools.
func programStartedBy(programs []Program, c *corev1.Container) int {
	command := withoutInit(c.Command)
	return slices.IndexFunc(programs, func(p Program) bool {
		return len(command) > 0 && filepath.Base(p.Dir) == path.Base(command[0]) && p.score >= 0
	})
}

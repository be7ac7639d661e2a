package layout

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
)

// simPath is the import path of package sim, and simDir is its folder.
const simPath, simDir = "github.com/vmreplay/vmreplay/sim", "../../.."

// dirOf returns the directory of a package relative to sim, and whether the package is within sim.
func dirOf(importPath string) (string, bool) {
	rest, ok := strings.CutPrefix(importPath+"/", simPath+"/")
	return path.Clean(rest), ok
}

// A listedPackage is a package within sim, without its tests.
type listedPackage struct {
	ImportPath, Dir        string
	GoFiles, Imports, Deps []string
}

var goList = sync.OnceValues(func() (map[string]*listedPackage, error) {
	out, err := exec.Command("go", "list", "-json=ImportPath,Dir,GoFiles,Imports,Deps", simDir+"/...").Output()
	all := map[string]*listedPackage{}
	for listed := json.NewDecoder(bytes.NewReader(out)); err == nil && listed.More(); {
		p := &listedPackage{}
		err = listed.Decode(p)
		dir, _ := dirOf(p.ImportPath)
		all[dir] = p
	}
	return all, err
})

// listPackages returns the packages within sim, by directory.
func listPackages(t *testing.T) map[string]*listedPackage {
	t.Helper()
	all, err := goList()
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// listImports maps the directory of each package within sim to the paths that its non-test files
// import.
func listImports(t *testing.T) map[string][]string {
	t.Helper()
	imports := map[string][]string{}
	for dir, p := range listPackages(t) {
		imports[dir] = slices.Clone(p.Imports)
	}
	return imports
}

// isCopied reports whether a package belongs to the module that hack/release/export-replaytest.sh writes.
func isCopied(importPath string) bool {
	dir, inSim := dirOf(importPath)
	return inSim && isWithin(dir, "lockstep", "internal/agent")
}

// isWithin reports whether a directory is one of some folders, or lies below one.
func isWithin(dir string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(dir+"/", folder+"/") })
}

// packUsers lists the folders that may import the list of packs. Any other code takes a *run.Simulator.
var packUsers = []string{
	"packs", "cmd", "internal/search/triage", "internal/search/scenariofiles",
	"internal/suite/gotest", "internal/suite/flake", "internal/suite/findings", "internal/suite/judge", "internal/suite/shardmerge",
	"internal/suite/summary", "internal/suite/host", "internal/suite/launch",
	"internal/history/setup", "internal/history/workspace", "internal/history/campaign", "internal/history/pipeline", "internal/diff",
}

// TestRestrictedImports checks the rules for direct imports that the order of the rooms does not express.
func TestRestrictedImports(t *testing.T) {
	for dir, imports := range listImports(t) {
		for _, imported := range imports {
			to, inSim := dirOf(imported)
			switch {
			case isCopied(simPath+"/"+dir) && strings.Contains(imported, ".") && !isCopied(imported):
				t.Errorf("sim/%s imports %s: want only the standard library, because that package is compiled into users' modules", dir, imported)
			case !inSim:
			case dir == "cmd/vmreplay" && (to == "internal/engine" || to == "internal/scenario/check"):
				t.Errorf("sim/%s imports sim/%s: want only flags and printing there; move the logic to sim/internal", dir, to)
			case to == "internal/packs" && !isWithin(dir, packUsers...):
				t.Errorf("sim/%s imports the list of packs: want that only in %v; take a *run.Simulator instead", dir, packUsers)
			case strings.HasPrefix(to, "internal/packs/") && !isWithin(dir, "internal/packs", "cmd"):
				t.Errorf("sim/%s imports the product package %s: want that only in the packs and the command", dir, imported)
			}
		}
	}
}

// lightPackages lists the directories of sim that plan or judge runs without making any. They depend on none of
// heavyModules, so a test binary that needs only these packages links several times faster.
var lightPackages = []string{
	"internal/engine/jsonobj", "internal/scenario/run", "internal/cluster/setting", "internal/scenario/run/action", "internal/scenario/run/delta", "internal/scenario/run/stop",
	"internal/scenario/oracle", "internal/operator/source", "internal/build",
	"internal/finding", "internal/finding/cause", "internal/finding/consequence", "internal/finding/ids", "internal/finding/narrate",
	"internal/finding/render",
	"internal/search/loop", "internal/search/looptest", "internal/search/faults", "internal/search/directed",
	"internal/history/behaviour", "internal/history/generate", "internal/history/upgrade", "internal/history/setup/guess",
}

// lightTests lists the directories of sim whose tests script their runs, or need none. Their test binaries are light too.
var lightTests = []string{"internal/util/layout", "internal/search/loop", "internal/history/tasktest", "internal/history/setup/guess"}

// kubernetesModule begins the import paths of the API server's rules and of Kubernetes' controllers.
const kubernetesModule = "k8s.io/kubernetes/"

// heavyModules are the beginnings of the import paths that take longest to compile and link.
var heavyModules = []string{kubernetesModule, "helm.sh/", "sigs.k8s.io/kustomize/"}

func TestLightPackagesStayLight(t *testing.T) {
	heavy := map[string]string{} // the first heavy dependency of each directory, or ""
	for dir, p := range listPackages(t) {
		heavy[dir] = firstHeavy(p.Deps)
	}
	if heavy["internal/cluster/apiserver"] == "" {
		t.Fatalf("want apiserver to depend on one of %v: have the module paths changed?", heavyModules)
	}
	for _, dir := range lightPackages {
		if found, exists := heavy[dir]; !exists {
			t.Errorf("sim/%s is no package: correct lightPackages", dir)
		} else if found != "" {
			through := slices.DeleteFunc(listImports(t)[dir], func(imported string) bool {
				to, inSim := dirOf(imported)
				return inSim && heavy[to] == "" || !inSim && firstHeavy([]string{imported}) == ""
			})
			t.Errorf("sim/%s depends on %s through %v: use the types of package run, or pass the value in", dir, found, through)
		}
	}
}

var goListTests = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("go", "list", "-test", "-f", `{{.ImportPath}} {{join .Deps " "}}`, simDir+"/../...").Output()
})

// listTestBinaries maps the import path of each package of the module that has tests to the dependencies of its test binary.
func listTestBinaries(t *testing.T) map[string][]string {
	t.Helper()
	out, err := goListTests()
	if err != nil {
		t.Fatal(err)
	}
	deps := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if tested, isBinary := strings.CutSuffix(fields[0], ".test"); isBinary {
			deps[tested] = fields[1:]
		}
	}
	return deps
}

func TestScriptedTestsStayLight(t *testing.T) {
	deps := listTestBinaries(t)
	for _, dir := range lightTests {
		if all, exists := deps[simPath+"/"+dir]; !exists {
			t.Errorf("sim/%s has no tests: correct lightTests", dir)
		} else if found := firstHeavy(all); found != "" {
			t.Errorf("the tests of sim/%s depend on %s: script their runs with package looptest", dir, found)
		}
	}
}

// At most two fifths of the test binaries may link kubernetesModule, because each link takes several CPU seconds.
func TestFewTestBinariesLinkKubernetes(t *testing.T) {
	isKubernetes := func(imported string) bool { return strings.HasPrefix(imported, kubernetesModule) }
	var heavy []string
	binaries := listTestBinaries(t)
	for tested, deps := range binaries {
		if slices.ContainsFunc(deps, isKubernetes) {
			heavy = append(heavy, tested)
		}
	}
	slices.Sort(heavy)
	if !slices.Contains(heavy, simPath+"/internal/cluster/apiserver") {
		t.Fatalf("expected the tests of apiserver to depend on %s: have the module paths changed?", kubernetesModule)
	}
	if len(heavy) > len(binaries)*2/5 {
		t.Errorf("expected at most two fifths of the %d test binaries to link %s, found %d: cut the new import, or move the new tests to another of these packages:\n%s",
			len(binaries), kubernetesModule, len(heavy), strings.Join(heavy, "\n"))
	}
}

// firstHeavy returns the first of the import paths that is in heavyModules, or "".
func firstHeavy(paths []string) string {
	for _, imported := range paths {
		if slices.ContainsFunc(heavyModules, func(module string) bool { return strings.HasPrefix(imported, module) }) {
			return imported
		}
	}
	return ""
}

package layout

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
)

// simPath is the import path of package sim, and simDir is its folder.
const simPath, simDir = "github.com/vmreplay/vmreplay/sim", "../../.."

// productAware lists the components that may import a product's packages. TestGeneralPackagesNameNoProduct in
// sim/internal/packs checks that no other component names a product.
var productAware = []string{"packs", "cmd", "conformance"}

// layers lists the components from the bottom up. A component must not depend on one in a higher
// layer, directly or indirectly. A helper package need not be listed: the components that import it
// constrain it.
var layers = []struct {
	name       string
	components []string
}{
	{"scheduling", []string{"internal/agent", "lockstep", "election", "engine"}},
	{"simulation", []string{
		".", "apiserver", "cluster", "story", "internal/run", "internal/run/state", "internal/run/action", "internal/run/delta",
		"internal/oracle", "internal/simulator",
	}},
	{"analysis", []string{
		"project", "report", "tree", "internal/operator/bugreport", "internal/operator/bundle", "internal/operator/coverage",
		"internal/operator/discover", "internal/operator/logmatch", "internal/finding", "internal/finding/cause",
		"internal/finding/consequence", "internal/finding/narrate", "internal/finding/render", "internal/search/faults",
		"internal/search/loop", "internal/history", "internal/history/generate", "internal/history/upgrade", "internal/history/values",
		"internal/history/setup/diagnose", "internal/history/setup/replies",
	}},
	{"application", []string{
		"cmd", "conformance", "packs", "internal/search/triage",
		"internal/scenario", "internal/scenario/explore", "internal/scenario/replay",
		"internal/suite/gotest", "internal/suite/flake", "internal/suite/findings", "internal/suite/judge", "internal/suite/shards", "internal/suite/summary",
		"internal/suite/host", "internal/suite/launch", "internal/suite/launch/packages", "internal/suite/launch/session",
		"internal/history/setup", "internal/history/setup/ask", "internal/history/workspace", "internal/history/campaign",
		"internal/history/pipeline", "internal/diff", "internal/command",
	}},
}

// componentOf returns the component of a directory below sim. A component is a top-level directory of sim, "." for sim
// itself, the folder agent, diff or command, or a single package in another folder of sim/internal.
func componentOf(dir string) string {
	parts := strings.Split(dir, "/")
	switch {
	case parts[0] != "internal" || len(parts) == 1:
		return parts[0]
	case parts[1] == "agent" || parts[1] == "diff" || parts[1] == "command":
		return path.Join(parts[:2]...)
	}
	return dir
}

// layerOf returns the index in layers of a component, or -1 if it is not listed.
func layerOf(component string) int {
	for i, layer := range layers {
		if slices.Contains(layer.components, component) {
			return i
		}
	}
	return -1
}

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

// TestImportsPointOneWay checks that the components have no import cycle and respect the layers.
func TestImportsPointOneWay(t *testing.T) {
	graph := map[string][]string{}
	for dir, imports := range listImports(t) {
		from := componentOf(dir)
		for _, imported := range imports {
			if to, ok := dirOf(imported); ok && componentOf(to) != from {
				graph[from] = append(graph[from], componentOf(to))
			}
		}
	}
	if !slices.Contains(graph["engine"], "internal/agent") {
		t.Fatalf("want engine to import the agent, found %v: has the module path changed?", graph["engine"])
	}
	for _, layer := range layers {
		for _, component := range layer.components {
			if _, err := os.Stat(simDir + "/" + component); err != nil {
				t.Errorf("the %s layer lists a component that does not exist: %v", layer.name, err)
			}
		}
	}
	for _, from := range slices.Sorted(maps.Keys(graph)) {
		if chain := findChain(graph, from, func(to string) bool { return to == from }); chain != "" {
			t.Errorf("import cycle: %s", chain)
		}
		layer := layerOf(from)
		if chain := findChain(graph, from, func(to string) bool { return layerOf(to) > layer }); layer >= 0 && chain != "" {
			t.Errorf("the %s layer depends on a higher one: %s; pass the value in, or move the shared code down", layers[layer].name, chain)
		}
	}
}

// findChain returns the shortest chain of imports from a component to one that matches, or "" if
// there is none.
func findChain(graph map[string][]string, from string, matches func(component string) bool) string {
	chains := map[string]string{from: path.Join("sim", from)}
	for queue := []string{from}; len(queue) > 0; queue = queue[1:] {
		for _, next := range slices.Sorted(slices.Values(graph[queue[0]])) {
			chain := chains[queue[0]] + " -> " + path.Join("sim", next)
			if matches(next) {
				return chain
			}
			if chains[next] == "" {
				chains[next] = chain
				queue = append(queue, next)
			}
		}
	}
	return ""
}

// isCopied reports whether a package belongs to the module that hack/release/export-replaytest.sh writes.
func isCopied(importPath string) bool {
	dir, inSim := dirOf(importPath)
	return inSim && (componentOf(dir) == "lockstep" || componentOf(dir) == "internal/agent")
}

// TestRestrictedImports checks the rules for direct imports that the layers do not express.
func TestRestrictedImports(t *testing.T) {
	for dir, imports := range listImports(t) {
		from := componentOf(dir)
		for _, imported := range imports {
			to, inSim := dirOf(imported)
			switch {
			case (from == "lockstep" || from == "internal/agent") && strings.Contains(imported, ".") && !isCopied(imported):
				t.Errorf("sim/%s imports %s: want only the standard library, because that package is compiled into users' modules", dir, imported)
			case !inSim:
			case dir == "cmd/vmreplay" && (to == "engine" || to == "story/check"):
				t.Errorf("sim/%s imports sim/%s: want only flags and printing there; move the logic to sim/internal", dir, to)
			case to == "packs" && layerOf(from) != layerOf("packs"):
				t.Errorf("sim/%s imports the list of packs: want that only in the application layer; take a *run.Simulator instead", dir)
			case strings.HasPrefix(to, "packs/") && !slices.Contains(productAware, from):
				t.Errorf("sim/%s imports the product package %s: want that only in %v", dir, imported, productAware)
			}
		}
	}
}

// lightPackages lists the directories of sim that plan or judge runs without making any. They depend on none of
// heavyModules, so a test binary that needs only these packages links several times faster.
var lightPackages = []string{
	"internal/util/jsonobj", "internal/run", "internal/run/setting", "internal/run/action", "internal/run/delta", "internal/run/stop",
	"internal/oracle", "internal/operator/source", "internal/build",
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
	if heavy["apiserver"] == "" {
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
			t.Errorf("sim/%s depends on %s through %v: use the types of the folder run, or pass the value in", dir, found, through)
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
	if !slices.Contains(heavy, simPath+"/apiserver") {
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

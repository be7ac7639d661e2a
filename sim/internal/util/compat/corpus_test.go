package compat

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// The files that a release wrote keep their meaning. Each txtar file of a release holds such
// files and a script that uses them; hack/release/record.sh writes both.
func TestReleasedFiles(t *testing.T) {
	run := scriptRunner(t)
	if !testing.Short() {
		downloadSuiteModules(t)
	}
	for release, scripts := range releasedScripts(t) {
		t.Run(release, func(t *testing.T) {
			var quick, slow []string
			for _, script := range scripts {
				if name := strings.TrimSuffix(filepath.Base(script), ".txtar"); fewerRuns[release][name] != nil || name == "diff" {
					slow = append(slow, script)
				} else {
					quick = append(quick, script)
				}
			}
			run(t, release, quick)
			if len(slow) > 0 {
				t.Run("with many runs", func(t *testing.T) {
					if !night.Enabled() {
						t.Skip("nightly: TestReleasedFilesWithFewerRuns and TestComparisonKeepsItsReleasedJSON cover the same formats")
					}
					run(t, release, slow)
				})
			}
		})
	}
}

// downloadSuiteModules fetches the modules that the recorded suites import, because scripts have no module proxy.
func downloadSuiteModules(t *testing.T) {
	t.Helper()
	download := exec.CommandContext(t.Context(), "go", "-C", filepath.Join(checkout, "fixtures/examples/suite"), "mod", "download")
	if out, err := download.CombinedOutput(); err != nil {
		t.Fatalf("download the modules of fixtures/examples/suite: %v\n%s", err, out)
	}
}

// homeWithSharedBuilds returns an empty home directory, whose cache has the operators that other tests have built.
func homeWithSharedBuilds(t *testing.T) string {
	t.Helper()
	userCache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	root := filepath.Join(cacheDirIn(home), "vmreplay")
	builds := filepath.Join(userCache, "vmreplay-tests", "builds")
	for _, dir := range []string{root, builds} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(builds, filepath.Join(root, diskcache.Builds)); err != nil {
		t.Fatal(err)
	}
	return home
}

// scriptsWithoutBuilds names the working directories of the scripts that run with -short. With an empty build cache,
// the others can exceed the default timeout of go test.
var scriptsWithoutBuilds = []string{"script-keywords", "script-scenarios", "script-search", "script-earlier_scenarios", "script-outages", "script-test_shards"}

// scriptRunner returns a function that runs scripts of a release, each as a subtest.
func scriptRunner(t *testing.T) func(t *testing.T, release string, scripts []string) {
	t.Helper()
	path := filepath.Dir(binary(t)) + string(os.PathListSeparator) + os.Getenv("PATH")
	goEnv, err := exec.CommandContext(t.Context(), "go", "env", "-json", "GOCACHE", "GOMODCACHE", "GOFLAGS", "GOTOOLCHAIN", "CGO_ENABLED").Output()
	if err != nil {
		t.Fatal(err)
	}
	vars := map[string]string{"PATH": path, "VMREPLAY_DIR": filepath.Dir(binary(t)), "HOME": homeWithSharedBuilds(t), "GOPROXY": "off"}
	if err := json.Unmarshal(goEnv, &vars); err != nil {
		t.Fatal(err)
	}
	skipListedKeywords(t)
	return func(t *testing.T, release string, scripts []string) {
		testscript.Run(t, testscript.Params{
			Files: scripts,
			Setup: func(env *testscript.Env) error {
				if testing.Short() && !slices.Contains(scriptsWithoutBuilds, filepath.Base(env.WorkDir)) {
					env.T().Skip("builds an operator or a suite")
				}
				for name, value := range vars {
					env.Setenv(name, value)
				}
				env.Setenv("RELEASE", release)
				return nil
			},
			Cmds: map[string]func(*testscript.TestScript, bool, []string){
				"checkout": cmdCheckout, "exits": cmdExits, "extends": cmdExtends, "hardlink": cmdHardlink, "resumed": cmdResumed,
				"copydir": cmdCopydir, "says": cmdSays, "unbase64": cmdUnbase64, "unpack": cmdUnpack, "usecache": cmdUsecache, "zip": cmdZip,
			},
		})
	}
}

// movedFolders maps the folders that the scripts of releases name to their current paths.
var movedFolders = map[string]string{
	"fixtures/operator": "fixtures/examples/operator",
	"fixtures/store":    "fixtures/examples/store",
	"fixtures/suite":    "fixtures/examples/suite",
}

// cmdCheckout implements "checkout DIR": it copies the files of a directory of the checkout.
func cmdCheckout(ts *testscript.TestScript, _ bool, args []string) {
	folder := cmp.Or(movedFolders[args[0]], args[0])
	ts.Check(os.CopyFS(ts.MkAbs("."), os.DirFS(filepath.Join(checkout, folder))))
}

// explained holds the keywords that vmreplay is known to explain. Each release asks for over 200, mostly the same.
var explained sync.Map

// skipListedKeywords takes the keywords that `vmreplay explain` lists as explained, because the list and the explanations
// come from one table. The scripts then start a process only for a former name, or for a keyword that has been lost.
func skipListedKeywords(t *testing.T) {
	t.Helper()
	list, err := exec.CommandContext(t.Context(), binary(t), "explain").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(list)) {
		if keyword, indented := strings.CutPrefix(line, "  "); indented {
			explained.Store(strings.TrimSpace(keyword), true)
		}
	}
}

// cmdExits implements "exits CODE COMMAND...": the command must end with this exit code.
func cmdExits(ts *testscript.TestScript, _ bool, args []string) {
	if keyword, is := strings.CutPrefix(strings.Join(args, " "), "0 vmreplay explain "); is {
		if _, known := explained.LoadOrStore(keyword, true); known {
			return
		}
	}
	code, err := 0, ts.Exec(args[1], args[2:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code, err = exit.ExitCode(), nil
	}
	ts.Check(err)
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("expected exit code %s, found %d", args[0], code)
	}
}

// cmdExtends implements "extends CURRENT RELEASED" for two JSON reports; see missing.
func cmdExtends(ts *testscript.TestScript, _ bool, args []string) {
	var current, released any
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(args[0])), &current))
	ts.Check(json.Unmarshal([]byte(withCorrections(ts.Getenv("RELEASE")+"/"+ts.Name(), ts.ReadFile(args[1]))), &released))
	if problem := missing("", released, current); problem != "" {
		ts.Fatalf("%s: %s", args[1], problem)
	}
}

// cmdHardlink implements "hardlink FILE LINK". Scripts use it to keep a search's journal (its
// progress file), which the search removes when it finishes.
func cmdHardlink(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.Link(ts.MkAbs(args[0]), ts.MkAbs(args[1])))
}

// cmdResumed implements "resumed BEFORE AFTER" for two copies of a search's journal (its progress
// file). It checks that the resumed search kept all complete entries, added others, and ran none of
// the recorded fault schedules again.
func cmdResumed(ts *testscript.TestScript, _ bool, args []string) {
	before, schedules := journalEntries(ts.ReadFile(args[0]))
	added, kept := strings.CutPrefix(ts.ReadFile(args[1]), before)
	_, rerun := journalEntries(added)
	if len(schedules) < 2 || !kept || len(rerun) == 0 {
		ts.Fatalf("expected the %d entries of %s and further ones in %s", len(schedules), args[0], args[1])
	}
	for schedule := range rerun {
		if schedules[schedule] {
			ts.Fatalf("the search ran a schedule again that the journal had: %s", schedule)
		}
	}
}

// journalEntries returns the complete lines at the start of a journal, and their schedules.
func journalEntries(journal string) (complete string, schedules map[string]bool) {
	schedules = map[string]bool{}
	for line := range strings.Lines(journal) {
		var entry struct{ Schedule string }
		if json.Unmarshal([]byte(line), &entry) != nil {
			break
		}
		complete += line
		schedules[entry.Schedule] = true
	}
	return complete, schedules
}

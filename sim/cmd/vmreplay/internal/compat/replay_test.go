package compat

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// Each script in testdata replays one format of stored files, one family of saved faults, or one scheme of IDs.
func TestStoredFilesReplay(t *testing.T) { runScripts(t, "testdata") }

// The scripts in testdata/night search again for the saved findings, and check the released JSON of the other commands.
func TestStoredResultsComeAgain(t *testing.T) {
	if !night.Enabled() {
		t.Skip("nightly: TestStoredFilesOpen and TestStoredFilesReplay cover the stored formats")
	}
	runScripts(t, "testdata/night")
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

// runScripts runs the scripts of a folder, each as a subtest.
func runScripts(t *testing.T, dir string) {
	t.Helper()
	if !testing.Short() {
		downloadSuiteModules(t)
	}
	path := filepath.Dir(binary(t)) + string(os.PathListSeparator) + os.Getenv("PATH")
	goEnv, err := exec.CommandContext(t.Context(), "go", "env", "-json", "GOCACHE", "GOMODCACHE", "GOFLAGS", "GOTOOLCHAIN", "CGO_ENABLED").Output()
	if err != nil {
		t.Fatal(err)
	}
	vars := map[string]string{"PATH": path, "VMREPLAY_DIR": filepath.Dir(binary(t)), "HOME": homeWithSharedBuilds(t), "GOPROXY": "off"}
	if err := json.Unmarshal(goEnv, &vars); err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: dir,
		Setup: func(env *testscript.Env) error {
			for name, value := range vars {
				env.Setenv(name, value)
			}
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"checkout": cmdCheckout, "exits": cmdExits, "extends": cmdExtends, "hardlink": cmdHardlink, "omit": cmdOmit, "resumed": cmdResumed,
			"copydir": cmdCopydir, "says": cmdSays, "unbase64": cmdUnbase64, "unpack": cmdUnpack, "usecache": cmdUsecache,
			"usego": cmdUsego, "zip": cmdZip,
		},
	})
}

// cmdCheckout implements "checkout DIR": it copies the files of a directory of the checkout.
func cmdCheckout(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.CopyFS(ts.MkAbs("."), os.DirFS(filepath.Join(checkout, args[0]))))
}

// cmdUsego implements "usego TOOLCHAIN": it puts that Go on the PATH. A finding that depends on the order of a map replays only
// with the Go that has found it. The download happens outside the script, which has no network.
func cmdUsego(ts *testscript.TestScript, _ bool, args []string) {
	cmd := exec.Command("go", "env", "GOROOT")
	cmd.Dir = os.TempDir() // the go line of this module is later
	cmd.Env = append(cmd.Environ(), "GOTOOLCHAIN="+args[0], "GOWORK=off")
	var problem strings.Builder
	cmd.Stderr = &problem
	root, err := cmd.Output()
	if err != nil {
		ts.Fatalf("expected the toolchain %s from the module proxy: %v\n%s", args[0], err, &problem)
	}
	ts.Setenv("PATH", filepath.Join(strings.TrimSpace(string(root)), "bin")+string(os.PathListSeparator)+ts.Getenv("PATH"))
	ts.Setenv("GOTOOLCHAIN", "local")
}

// cmdOmit implements "omit FILE TEXT": it removes a text from the copy of a released report, where the text must occur.
func cmdOmit(ts *testscript.TestScript, _ bool, args []string) {
	report := ts.ReadFile(args[0])
	if !strings.Contains(report, args[1]) {
		ts.Fatalf("expected %s in %s", args[1], args[0])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.ReplaceAll(report, args[1], "")), 0o644))
}

// cmdExits implements "exits CODE COMMAND...": the command must end with this exit code.
func cmdExits(ts *testscript.TestScript, _ bool, args []string) {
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
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(args[1])), &released))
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

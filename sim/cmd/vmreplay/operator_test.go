package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

// userCache is read before any test changes XDG_CACHE_HOME.
var userCache, userCacheErr = os.UserCacheDir()

// shareBuildCache lets a test reuse the operators that other tests have built, including the bats tests. Findings stay
// apart, because tests that run at the same time save different ones under the same ID.
//
// With -short the test is skipped, because on 2 cores these builds and their searches exceed go test's default timeout.
func shareBuildCache(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds an operator")
	}
	builds := filepath.Join(userCache, "vmreplay-tests", "builds")
	cache := t.TempDir()
	t.Setenv("XDG_CACHE_HOME", cache)
	root := filepath.Join(cache, "vmreplay")
	if err := errors.Join(userCacheErr, os.MkdirAll(builds, 0o700), os.Mkdir(root, 0o700), os.Symlink(builds, filepath.Join(root, diskcache.Builds))); err != nil {
		t.Fatal(err)
	}
}

// copyFixture copies a folder for the duration of a test, and returns the path of the copy, which ends with name.
func copyFixture(t *testing.T, fixture, name string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), name)
	if err := os.CopyFS(dir, os.DirFS(fixture)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// A repository is a copy of fixtures/examples/operator that a test may change.
type repository struct {
	t   *testing.T
	dir string
}

const (
	managerFile = "config/manager/manager.yaml"
	crdFile     = "config/crd/widgets.yaml"
)

// newRepository copies the fixture, with one of its mistakes or "" for none. The folder's name has
// a space, which every printed command must quote.
func newRepository(t *testing.T, mistake string) *repository {
	t.Helper()
	shareBuildCache(t)
	r := &repository{t, copyFixture(t, "../../../fixtures/examples/operator", "my operator")}
	r.replace(managerFile, "value: stale", "value: "+strconv.Quote(mistake))
	return r
}

// newSmallRepository is newRepository with five scenarios instead of nine, and shorter runs. A search costs half as much.
func newSmallRepository(t *testing.T, mistake string) *repository {
	t.Helper()
	return newRepository(t, mistake).withoutEdits().withoutReference().withoutWebhook()
}

// newPlainRepository is newSmallRepository without modes, for a test that searches single scenarios.
func newPlainRepository(t *testing.T, mistake string) *repository {
	t.Helper()
	return newSmallRepository(t, mistake).withSwitchesOff()
}

// withSwitchesOff sets the operator's switches, so that try spends no runs on them as modes.
func (r *repository) withSwitchesOff() *repository {
	r.t.Helper()
	r.replace(managerFile, "args: [", "args: [-hooks=false, -cached-lists=false, ")
	return r
}

// withoutEdits leaves try no other size or color to change the sample to.
func (r *repository) withoutEdits() *repository {
	r.t.Helper()
	r.replace(crdFile, "maximum: 5", "maximum: 1")
	r.replace(crdFile, ", enum: [grey, red, blue]", "")
	return r
}

// withoutReference removes the Widget's reference to a Secret from the CRD and the sample.
func (r *repository) withoutReference() *repository {
	r.t.Helper()
	r.replace(crdFile, `                labelSecretRef:
                  type: object
                  required: [name, key]
                  properties: {name: {type: string}, key: {type: string}}
`, "")
	r.sample("{size: 1}")
	return r
}

func (r *repository) withoutWebhook() *repository {
	r.t.Helper()
	if err := os.Remove(r.path("config/manager/webhook.yaml")); err != nil {
		r.t.Fatal(err)
	}
	r.write("config/manager/kustomization.yaml", "resources: [manager.yaml]\n")
	return r
}

func (r *repository) path(name string) string { return filepath.Join(r.dir, name) }

func (r *repository) read(name string) string {
	r.t.Helper()
	return readFile(r.t, r.path(name))
}

func (r *repository) write(name, text string) {
	r.t.Helper()
	write(r.t, r.dir, map[string]string{name: text})
}

func (r *repository) replace(name, old, text string) {
	r.t.Helper()
	before := r.read(name)
	if !strings.Contains(before, old) {
		r.t.Fatalf("%s does not contain %q:\n%s", name, old, before)
	}
	r.write(name, strings.Replace(before, old, text, 1))
}

// sample replaces the spec of the repository's sample.
func (r *repository) sample(spec string) {
	r.write("config/samples/widget.yaml", "{apiVersion: operator.example/v1, kind: Widget, metadata: {name: example}, spec: "+spec+"}")
}

// files returns the content of every file, by path.
func (r *repository) files() map[string]string {
	r.t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(r.dir, func(path string, entry os.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			all[strings.TrimPrefix(path, r.dir)] = readFile(r.t, path)
		}
		return err
	})
	if err != nil {
		r.t.Fatal(err)
	}
	return all
}

// try runs "vmreplay try" on the repository, without worker processes and generated histories
// unless flags says otherwise; see expect.
func (r *repository) try(flags string, code int, texts ...string) string {
	r.t.Helper()
	return expect(r.t, append([]string{"try", r.dir, "--jobs", "1", "--histories", "0"}, strings.Fields(flags)...), code, texts...)
}

// onlyCreation are the flags of the smallest search: one schedule of the scenario that only creates the Widget.
const onlyCreation = "--budget 1 --scenario widget-created"

// expect runs a command line, and checks its exit code and that its output contains the texts. It
// returns standard output.
func expect(t *testing.T, args []string, code int, texts ...string) string {
	t.Helper()
	got, out, err := call(t, args...)
	if got != code {
		t.Fatalf("%q: want exit code %d, got %d\n%s%s", args, code, got, out, err)
	}
	for _, text := range texts {
		if !strings.Contains(out+err, text) {
			t.Errorf("%q: want %q in\n%s%s", args, text, out, err)
		}
	}
	return out
}

// shell runs a command that vmreplay has printed in a real shell, and checks its exit code.
func shell(t *testing.T, command string, code int) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("bash", "-c", `vmreplay() { "$0" "$@"; }; `+command, self)
	if out, _ := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != code {
		t.Errorf("%s: want exit code %d, got %d\n%s", command, code, cmd.ProcessState.ExitCode(), out)
	}
}

// lineAfter returns the rest of the first line of text that contains prefix.
func lineAfter(t *testing.T, text, prefix string) string {
	t.Helper()
	_, rest, found := strings.Cut(text, prefix)
	if !found {
		t.Fatalf("want %q in\n%s", prefix, text)
	}
	line, _, _ := strings.Cut(rest, "\n")
	return line
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func moveEveryLine(r *repository) {
	r.t.Helper()
	for name, text := range r.files() {
		if strings.HasSuffix(name, ".go") {
			r.write(name, "// This comment moves every line.\n\n"+text)
		}
	}
}

package suitetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A stubbedProject is fixtures/examples/operator with the files of testdata/stubbed: a suite, a binding, scenarios, and stubs of the
// patched libraries. All patches fit the stubs, which compile in a moment.
type stubbedProject struct {
	t   *testing.T
	dir string
}

// A sourceChange replaces all occurrences of a text in a file.
type sourceChange struct{ file, old, replacement string }

// newStubbedProject commits the project with some changes, and then edits a function, so that diff has something to compare.
// The test gets an empty cache of binaries, because only a build prints the builder's warnings.
func newStubbedProject(t *testing.T, changes ...sourceChange) stubbedProject {
	t.Helper()
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		t.Setenv(name, strings.TrimSpace(buildtest.GoOutput(t, ".", "env", name)))
	}
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	// All tests use one path, because Go's build cache knows a package by its folder.
	p := stubbedProject{t: t, dir: filepath.Join(binariesDir, "stubbed")}
	t.Cleanup(func() { os.RemoveAll(p.dir) })
	p.add("testdata/stubbed", ".")
	for _, folder := range []string{"cmd", "config/crd"} {
		p.add(filepath.Join(checkout, "fixtures/examples/operator", folder), folder)
	}
	// These edits leave no values to vary, which saves runs.
	p.apply(sourceChange{"config/crd/widgets.yaml", "maximum: 5", "maximum: 1"})
	p.apply(sourceChange{"config/crd/widgets.yaml", ", enum: [grey, red, blue]", ""})
	for _, change := range changes {
		p.apply(change)
	}
	buildtest.Committed(t, p.dir)
	p.apply(sourceChange{"notes/notes.go", `"first"`, `"second"`})
	return p
}

func (p stubbedProject) add(from, to string) {
	p.t.Helper()
	if err := os.CopyFS(filepath.Join(p.dir, to), os.DirFS(from)); err != nil {
		p.t.Fatal(err)
	}
}

func (p stubbedProject) apply(change sourceChange) {
	p.t.Helper()
	path := filepath.Join(p.dir, change.file)
	text := contentOf(p.t, path)
	if !strings.Contains(text, change.old) {
		p.t.Fatalf("expected %q in %s, found none", change.old, change.file)
	}
	testfiles.Write(p.t, path, strings.ReplaceAll(text, change.old, change.replacement))
}

// expect is testRun.expect for a command line. It returns all output.
func (p stubbedProject) expect(command string, code int, patterns ...string) string {
	p.t.Helper()
	var wrappable []string
	for _, pattern := range patterns { // a summary may break its lines at any space
		wrappable = append(wrappable, strings.ReplaceAll(pattern, " ", `\s+`))
	}
	run := vmreplay(p.t, p.dir, strings.Fields(command)...)
	stdout, stderr := run.expect(code, wrappable...)
	p.t.Logf("vmreplay %s, in %s of CPU time:\n%s%s", command, run.ProcessState.UserTime()+run.ProcessState.SystemTime(), stderr, stdout)
	return stderr + stdout
}

package checkout

import (
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/night"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// sleepingMain compiles with every language version and needs virtual time.
const sleepingMain = `package main

import (
	"fmt"
	"time"
)

func main() {
	<-time.After(time.Hour)
	fmt.Println(time.Now().UTC().Format("15:04"))
}
`

// makeReadOnly removes the write permissions below dir until the test ends.
func makeReadOnly(t *testing.T, dir string) {
	t.Helper()
	chmod := func(mode fs.FileMode) {
		for path := range buildtest.ModTimes(t, dir) {
			if err := os.Chmod(path, mode); err != nil {
				t.Fatal(err)
			}
		}
	}
	chmod(0o555)
	t.Cleanup(func() { chmod(0o755) })
}

// The installed Go builds an operator whatever its go and toolchain lines are, without a download
// and without writing to the repository. The binding's file name needs no particular suffix,
// and its build constraint is ignored.
func TestGoAndToolchainLines(t *testing.T) {
	for name, lines := range map[string]string{
		"only a missing toolchain": "toolchain go1.999.0", // without a go line, the language is that of Go 1.16
		"neither":                  "",
		"only go":                  "go 1.21",
		"an old toolchain":         "go 1.24.0\ntoolchain go1.24.3",
		"a missing toolchain":      "go 1.24.0\ntoolchain go1.999.0",
	} {
		t.Run(name, func(t *testing.T) {
			if !night.Enabled() && name != "only a missing toolchain" {
				t.Skip("nightly: each language version compiles lockstep again")
			}
			requests := buildtest.UseProxy(t, http.NotFound)
			t.Setenv("GOTOOLCHAIN", "auto")
			dir := testfiles.New(t, map[string]string{
				"go.mod": "module tiny.example\n\n" + lines + "\n", "main.go": sleepingMain, "vmreplay/operator.go.txt": "//go:build ignore\n\n" + mainBinding,
			})
			makeReadOnly(t, dir)
			before := buildtest.ModTimes(t, dir)
			s := open(t, Config{Tree: Tree{Dir: dir, Package: "."}, Binding: filepath.Join(dir, "vmreplay/operator.go.txt"), Cache: t.TempDir()})
			if err := s.Build(s.Sets); err != nil {
				t.Fatal(err)
			}
			for range 2 {
				var engine podEngine
				report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
				if want := []string{"info : 01:00", "ended: exit status 0"}; !report.Clean() || !slices.Equal(engine.log, want) {
					t.Errorf("got %+v and %q, want a clean report and %q", report, engine.log, want)
				}
			}
			if diff := cmp.Diff(before, buildtest.ModTimes(t, dir)); diff != "" || requests.Load() > 0 {
				t.Errorf("want no download and an unchanged tree, got %d requests and (-before +after):\n%s", requests.Load(), diff)
			}
		})
	}
}

// A go line that is newer than the installed Go needs a toolchain download, which is announced.
func TestNewerGoLine(t *testing.T) {
	buildtest.UseProxy(t, http.NotFound)
	t.Setenv("GOTOOLCHAIN", "auto")
	var progress strings.Builder
	dir := testfiles.New(t, map[string]string{"go.mod": "module tiny.example\n\ngo 1.999.0\n", "main.go": sleepingMain})
	_, err := Open(Config{Tree: Tree{Dir: dir, Package: "."}, Main: &agent.Pod{}, Cache: t.TempDir(), Progress: &progress})
	if err == nil || !strings.Contains(err.Error(), "go1.999.0") || !strings.HasPrefix(progress.String(), "downloading go1.999.0") {
		t.Errorf("want the toolchain named in both, got error %v and progress output %q", err, &progress)
	}
}

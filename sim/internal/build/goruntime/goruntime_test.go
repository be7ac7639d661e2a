package goruntime

import (
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/night"
)

// The TestBubble tests pass with the patched runtime and print the same output in every process.
// Outside the simulation, the same binary is as random as a stock one.
func TestPatchedRuntime(t *testing.T) {
	if seedRun != nil {
		return // already running with the patched runtime
	}
	binary := filepath.Join(t.TempDir(), "test")
	output(t, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", overlayFlag(t), "-o", binary, ".")
	stock := output(t, binary, "-test.v", "-test.run=StockBehaviour")
	for line := range strings.Lines(output(t, binary, "-test.v", "-test.run=StockBehaviour")) {
		if strings.Contains(line, "random: ") && strings.Contains(stock, line) {
			t.Errorf("two processes outside the simulation both print %q", line)
		}
	}
	if strings.Count(stock, "random: ") != 3 {
		t.Errorf("want three random values, got\n%s", stock)
	}

	t.Setenv("VMREPLAY_DETERMINISTIC", "1")
	first, second := output(t, binary, "-test.run=Bubble"), output(t, binary, "-test.run=Bubble")
	if first != second || !strings.Contains(first, "all runs: ") {
		t.Errorf("the output of two processes differs or is empty:\n%s\n%s", first, second)
	}
}

// Maps keyed by pointers have the same order in every process, also in a position-independent
// executable, which is loaded at another address each time.
func TestPointerKeysAcrossProcesses(t *testing.T) {
	t.Setenv("VMREPLAY_DETERMINISTIC", "1")
	overlay := overlayFlag(t)
	for _, mode := range []string{"exe", "pie"} {
		t.Run(mode, func(t *testing.T) {
			if !night.Enabled() && mode == "pie" {
				t.Skip("nightly: compiles the standard library again")
			}
			binary := filepath.Join(t.TempDir(), mode)
			output(t, "go", "build", "-buildmode="+mode, "-ldflags=-s -w", overlay, "-o", binary, "./testdata/keys")
			var first string
			for i := range 5 {
				out, err := exec.Command(binary).CombinedOutput()
				if err != nil || len(out) == 0 {
					t.Fatalf("error %v, output %q", err, out)
				}
				if i == 0 {
					first = string(out)
				} else if string(out) != first {
					t.Fatalf("the output of two processes differs:\n%s\n%s", first, out)
				}
			}
		})
	}
}

// overlayFlag writes the patched runtime and returns the build flag that selects it.
func overlayFlag(t *testing.T) string {
	t.Helper()
	files, err := Files(installedGoroot(t))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	replace := map[string]string{}
	for path, text := range files {
		replace[path] = filepath.Join(dir, strconv.Itoa(len(replace))+".go")
		write(t, replace[path], string(text))
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "overlay.json"), string(list))
	return "-overlay=" + filepath.Join(dir, "overlay.json")
}

// For an unsupported Go, the error names the file that cannot be patched and the supported
// versions.
func TestUnsupportedGo(t *testing.T) {
	dir := t.TempDir()
	for _, want := range []string{"rand.go: expected func randinit", "rand.go: in func randinit, expected 1 of the statements"} {
		_, err := Files(dir)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), TestedVersions) {
			t.Errorf("error %v, want %q and %q in it", err, want, TestedVersions)
		}
		write(t, filepath.Join(dir, "src/runtime/rand.go"), "package runtime\n\nfunc randinit() {}\n")
	}
}

func TestEachAddedFileBelongsToOnePatch(t *testing.T) {
	owners := map[string]int{}
	for _, p := range Patches {
		for name := range p.Adds {
			owners["added/"+name+".txt"]++
		}
	}
	err := fs.WalkDir(addedFiles, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && owners[name] != 1 {
			t.Errorf("%s: expected one patch that adds it, found %d", name, owners[name])
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestVersions(t *testing.T) {
	for version, want := range map[string]struct{ isTooOld, isTested bool }{
		"go1.24.9":               {isTooOld: true},
		OldestGo + ".0":          {isTested: true},
		newestGo + ".9 X:jsonv2": {isTested: true},
		newestGo + ".9-X:jsonv2": {isTested: true},
		"go1.99rc1":              {},
		"devel go1.26-abc":       {},
	} {
		if IsTooOld(version) != want.isTooOld || IsTested(version) != want.isTested {
			t.Errorf("%s: expected %+v", version, want)
		}
	}
}

func installedGoroot(t *testing.T) string { return strings.TrimSpace(output(t, "go", "env", "GOROOT")) }

func output(t *testing.T, name string, args ...string) string {
	t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), "GOMAXPROCS="+strconv.Itoa(max(runtime.GOMAXPROCS(0), 2)))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s%s", name, strings.Join(args, " "), err, out, &stderr)
	}
	return string(out)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

package checkout

import (
	"archive/zip"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const libMod = "module lib.example\n\ngo 1.22\n"

// serveLib is a module proxy that has one module, lib.example v1.0.0.
func serveLib(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/lib.example/@v/v1.0.0.info":
		io.WriteString(w, `{"Version": "v1.0.0"}`)
	case "/lib.example/@v/v1.0.0.mod":
		io.WriteString(w, libMod)
	case "/lib.example/@v/v1.0.0.zip":
		archive := zip.NewWriter(w)
		defer archive.Close()
		for name, text := range map[string]string{"go.mod": libMod, "lib.go": "package lib\n\nconst Name = \"downloaded\"\n"} {
			f, _ := archive.Create("lib.example@v1.0.0/" + name)
			io.WriteString(f, text)
		}
	default:
		http.NotFound(w, r)
	}
}

// requiringLib returns the tiny module with a binding that imports lib.example, which is in go.mod
// and go.sum. Only the compile step loads the binding's imports.
func requiringLib(t *testing.T) Config {
	t.Helper()
	c := tiny(t)
	c.Kinds, c.PlainGo = []string{None}, true
	testfiles.Write(t, filepath.Join(c.Tree.Dir, "go.mod"), tinyMod+"\nrequire lib.example v1.0.0\n")
	testfiles.Write(t, c.Binding, strings.NewReplacer("Third()", "lib.Name", "\"testing\"\n", "\"testing\"\n\n\t\"lib.example\"\n").Replace(tinyBinding))
	buildtest.UseProxy(t, serveLib)
	buildtest.GoOutput(t, c.Tree.Dir, "mod", "download", "lib.example")
	return c
}

// A download is announced. Once the module cache has the module, builds do not use the network.
func TestDownloadIsAnnounced(t *testing.T) {
	c := requiringLib(t)
	requests := buildtest.UseProxy(t, serveLib)
	for _, downloads := range []bool{true, false} {
		var progress strings.Builder
		c.Tree.Progress, c.Cache = &progress, t.TempDir()
		requests.Store(0)
		s := open(t, c)
		if err := s.Build(s.Sets); err != nil {
			t.Fatal(err)
		}
		if got, want := reportedBy(t, s, None), "nothing nothing downloaded"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		announced := strings.Contains(progress.String(), "downloading lib.example v1.0.0 to build "+filepath.Join(c.Tree.Dir, "ctl"))
		if announced != downloads || (progress.Len() > 0) != downloads || (requests.Load() > 0) != downloads {
			t.Errorf("want a download: %v, got %d requests and the progress output %q", downloads, requests.Load(), &progress)
		}
	}
}

func TestDownloadFailures(t *testing.T) {
	tests := []struct {
		name, want string
		proxy      http.HandlerFunc // nil sets GOPROXY=off
	}{
		{"the proxy lacks the module", "404 Not Found", http.NotFound},
		{"the proxy refuses the module", "a module cannot be downloaded: make `go mod download` pass in", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }},
		{"downloads are disabled", "GOPROXY=off", nil},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			c := requiringLib(t)
			if buildtest.UseProxy(t, test.proxy); test.proxy == nil {
				t.Setenv("GOPROXY", "off")
			}
			var progress strings.Builder
			c.Tree.Progress = &progress
			s := open(t, c)
			for _, err := range []error{Download(s, s.Sets, nil), s.Build(s.Sets)} {
				if err == nil || !strings.Contains(err.Error(), test.want) {
					t.Errorf("got error %v, want %q in it", err, test.want)
				}
			}
			if (progress.Len() > 0) != (test.proxy != nil) {
				t.Errorf("unexpected progress output %q", &progress)
			}
		})
	}
}

// Only the last patch set imports the refused module. Neither the check of downloads nor the failing build runs the compiler.
func TestNothingIsCompiledIfAModuleIsRefused(t *testing.T) {
	c := requiringLib(t)
	c.Kinds, c.PlainGo = nil, false
	testfiles.Write(t, c.Binding, tinyBinding)
	c.Patches = filepath.Join(t.TempDir(), "import.diff")
	testfiles.Write(t, c.Patches, "--- /dev/null\n+++ b/ctl/lib.go\n@@ -0,0 +1,2 @@\n+package ctl\n+import _ \"lib.example\"\n")
	tools := testfiles.New(t, map[string]string{"log.sh": `echo "$@" >>"$0.log"; exec "$@"`})
	c.Tree.Flags = []string{"-toolexec=sh " + filepath.Join(tools, "log.sh")}
	buildtest.UseProxy(t, http.NotFound)
	s := open(t, c)
	for _, err := range []error{Download(s, s.Sets, nil), s.Build(s.Sets[1:])} {
		if err == nil || !strings.Contains(err.Error(), "patch set only-import") || !strings.Contains(err.Error(), "cannot be downloaded") {
			t.Errorf("want the patch set that needs the module, got %v", err)
		}
	}
	if calls, _ := os.ReadFile(filepath.Join(tools, "log.sh.log")); len(calls) > 0 {
		t.Errorf("want no call of a tool, got\n%s", calls)
	}
}

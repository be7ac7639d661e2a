package suitetest

import (
	"crypto/rand"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
)

// patchedDecoder stands in for sigs.k8s.io/json, which vmreplay patches and k8s.io/api imports. vet knows what Logf does
// only if it has analyzed this package.
const patchedDecoder = `package json

import "fmt"

func UnmarshalCaseSensitivePreserveInts(data []byte, v interface{}) error { return nil }

func Logf(format string, args ...interface{}) { fmt.Printf(format, args...) }
`

// outsideTest needs the real clock, and the module's own fsnotify.
const outsideTest = `package ordinary

import (
	"os"
	"testing"
	"time"

	_ "example.com/mixed/api"
	"github.com/fsnotify/fsnotify"
)

func TestOutside(t *testing.T) {
	folder, _ := os.Stat(t.TempDir())
	if age := time.Since(folder.ModTime()); age.Abs() > time.Hour {
		t.Errorf("a new folder is %v old", age)
	}
	if watcher, _ := fsnotify.NewWatcher(); watcher != nil {
		t.Error("fsnotify is replaced")
	}
}
`

// mixedModule returns a module with a suite and an ordinary test. Both import its package api, which is in no cache.
func mixedModule(t *testing.T) string {
	buildtest.UseProxy(t, func(w http.ResponseWriter, r *http.Request) {
		files := map[string]string{"json.go": patchedDecoder}
		if strings.Contains(r.URL.Path, "fsnotify") {
			files = map[string]string{"watcher.go": "package fsnotify\nfunc NewWatcher() (*int, error) { return nil, nil }\n"}
		}
		buildtest.ServeModules(files)(w, r)
	})
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod":               "module example.com/mixed\ngo 1.25\nrequire sigs.k8s.io/json v1.0.0\nrequire github.com/fsnotify/fsnotify v1.0.0\n",
		"vmreplay.yaml":        "{apiVersion: vmreplay/v1alpha1, kind: Project, simulate: [./suite]}",
		"api/api.go":           "package api\nimport _ \"sigs.k8s.io/json\"\nconst ID = `" + rand.Text() + "`\n",
		"suite/p_test.go":      fileWithOneTest(`suite; import _ "example.com/mixed/api"`, "time.Sleep(time.Minute)"),
		"ordinary/p_test.go":   outsideTest,
		"_misprint/p_test.go":  fileWithOneTest(`misprint; import "sigs.k8s.io/json"`, `json.Logf("%d", time.RFC3339)`),
		"testdata/log-tool.sh": `echo "${1##*/} $TOOLEXEC_IMPORTPATH" >>"$0.log"; exec "$@"`,
	})
	buildtest.GoOutput(t, dir, "mod", "tidy")
	return dir
}

func TestASharedPackageIsCompiledOnce(t *testing.T) {
	for name, args := range map[string][]string{
		"one command":      {"./..."},
		"several commands": {"--", "sh", "-c", "go vet ./... && go test ./ordinary && go test -c ./ordinary && go test ./suite"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := mixedModule(t)
			script := filepath.Join(dir, "testdata/log-tool.sh")
			vmreplayTest(t, dir, args...).with("GOFLAGS=-modcacherw '-toolexec=sh "+script+"'").expect(exitOK, `1 suite in 1m0s`)
			log := contentOf(t, script+".log")
			if n := strings.Count(log, "compile example.com/mixed/api\n"); n != 1 {
				t.Errorf("expected one compilation of api, found %d in\n%s", n, log)
			}
		})
	}
}

func TestOrdinaryTestsKeepVetAndTheTestCache(t *testing.T) {
	dir := mixedModule(t)
	vmreplayTest(t, dir, "./...").expect(exitOK, `^ok .*/ordinary\t\d(.*\n)+ok .*/suite\t\d`)
	vmreplayTest(t, dir, "./...").expect(exitOK, `/ordinary\t\(cached\)`, `/suite\t\d`)
	vmreplayTest(t, dir, "./_misprint", "./suite").expect(exitFailed, `Logf format %d has arg`, `_misprint \[build failed\]`, `1 passed`, `but an ordinary test failed`)
	vmreplayTest(t, dir, "-vet=off", "./_misprint").expect(exitOK)
	vmreplayTest(t, dir, "--simulate", "./_misprint").expect(exitFailed, `Logf format %d has arg`)
	vmreplayTest(t, dir, "--simulate", "--", "sh", "-c", "go test ./_misprint | cat").expect(exitFailed, `because vet rejects it`)
	vmreplayTest(t, dir, "-coverpkg=sigs.k8s.io/...", "./ordinary").expect(exitOK, `coverage: `)
}

// Package buildtest has the fixtures that the tests of builds share: module proxies, repositories and changed copies of Go.
package buildtest

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
)

// ServeModules returns a module proxy in which every version of every module has the given files.
func ServeModules(files map[string]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		module, file, _ := strings.Cut(r.URL.Path[1:], "/@v/")
		switch version := strings.TrimSuffix(file, path.Ext(file)); path.Ext(file) {
		case ".info":
			fmt.Fprint(w, `{"Version": "`+version+`"}`)
		case ".mod":
			fmt.Fprint(w, "module "+module+"\n")
		case ".zip":
			archive := zip.NewWriter(w)
			defer archive.Close()
			for name, text := range files {
				f, _ := archive.Create(module + "@" + version + "/" + name)
				fmt.Fprint(f, text)
			}
		default:
			http.NotFound(w, r)
		}
	}
}

// UseProxy points the go command at a local module proxy and an empty module cache. It returns the
// number of requests that the proxy has received.
func UseProxy(t *testing.T, handler http.HandlerFunc) *atomic.Int32 {
	t.Helper()
	var requests atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		handler(w, r)
	}))
	t.Cleanup(proxy.Close)
	t.Setenv("GOPROXY", proxy.URL)
	t.Setenv("GOPRIVATE", "")
	t.Setenv("GONOPROXY", "")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -modcacherw")
	return &requests
}

// GoOutput returns the output of a go command that must succeed.
func GoOutput(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v", strings.Join(args, " "), err)
	}
	return string(out)
}

// ModTimes returns the modification time of every file and directory in a tree.
func ModTimes(t *testing.T, dir string) map[string]time.Time {
	t.Helper()
	all := map[string]time.Time{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		all[path] = info.ModTime()
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// Committed commits a folder, and returns a function that copies that revision.
func Committed(t *testing.T, dir string) func() *revision.Copy {
	t.Helper()
	for _, command := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -m base"} {
		if out, err := revision.Command(t.Context(), dir, strings.Fields(command)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", command, err, out)
		}
	}
	return func() *revision.Copy {
		r, err := revision.Open(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		files, err := r.Copy(t.Context(), revision.Revision{Commit: "HEAD"})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(files.Remove)
		return files
	}
}

// WrapGo puts a go command first on the PATH that runs a shell script, and then the real command, which is in $go.
func WrapGo(t *testing.T, script string) {
	t.Helper()
	installed, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	text := fmt.Appendf(nil, "#!/bin/sh\ngo=%q\n%s\nexec \"$go\" \"$@\"\n", installed, script)
	if err := os.WriteFile(filepath.Join(dir, "go"), text, 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

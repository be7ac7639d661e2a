package tree

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
	"github.com/vmreplay/vmreplay/sim/testfiles"
)

func newCache(t *testing.T, dir string) *cache {
	t.Helper()
	c, err := openCache(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.release)
	return c
}

func isThere(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// trimAll trims a cache as another process would.
func trimAll(t *testing.T, dir string) {
	t.Helper()
	if _, err := newCache(t, dir).disk.Trim(0); err != nil {
		t.Fatal(err)
	}
}

func TestABuildEnforcesTheLimit(t *testing.T) {
	t.Setenv(diskcache.EnvLimit, "25B")
	c := newCache(t, t.TempDir())
	use := func(key string) string {
		path, _, err := c.binary(key, "it", "", func(path string) error { return os.WriteFile(path, []byte("ten bytes!"), 0o755) })
		if err != nil {
			t.Fatal(err)
		}
		c.release()
		return path
	}
	first, second := use("first"), use("second")
	use("first")
	if third := use("third"); !isThere(first) || isThere(second) || !isThere(third) {
		t.Errorf("got first: %v, second: %v, third: %v; want only the second removed", isThere(first), isThere(second), isThere(third))
	}

	t.Setenv(diskcache.EnvLimit, "much")
	if _, err := openCache(t.TempDir()); err == nil || !strings.Contains(err.Error(), diskcache.EnvLimit) {
		t.Errorf("got the error %v, want one that names the variable", err)
	}
}

func TestTrimmingSparesABuildAndARun(t *testing.T) {
	t.Setenv(diskcache.EnvLimit, "0")
	c := newCache(t, t.TempDir())
	pod, err := c.file("pod.json", []byte("{}"))
	if err != nil {
		t.Fatal(err)
	}
	var source string
	binary, _, err := c.binary("key", "it", "", func(path string) (err error) {
		source, err = c.file("a.go", []byte("package a\n"))
		err = errors.Join(err, os.WriteFile(path, []byte("x"), 0o755))
		if trimAll(t, c.dir); !isThere(source) {
			t.Error("a file was trimmed during its build")
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if trimAll(t, c.dir); !isThere(binary) || !isThere(pod) || isThere(source) {
		t.Errorf("during the run, got the binary: %v, the pod: %v, the source: %v; want the first two", isThere(binary), isThere(pod), isThere(source))
	}
	c.release()
	if trimAll(t, c.dir); isThere(binary) || isThere(pod) {
		t.Error("the files were not trimmed after the run")
	}
}

// A full disk is not reported as a tree that does not compile, or as a Go that cannot be patched.
func TestBuildOnAFullDisk(t *testing.T) {
	goCommand, err := exec.LookPath("go")
	if err != nil {
		t.Fatal(err)
	}
	const script = `#!/bin/sh
case $1 in test | build)
	for arg; do case $arg in -o=*) echo partial >"${arg#-o=}" ;; esac; done
	echo 'compile: writing output: write $WORK/b001/_pkg_.a: no space left on device' >&2
	exit 1
esac
exec %q "$@"
`
	fake := testfiles.New(t, map[string]string{"go": fmt.Sprintf(script, goCommand)})
	if err := os.Chmod(filepath.Join(fake, "go"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", fake+string(filepath.ListSeparator)+os.Getenv("PATH"))
	c := tiny(t)
	s := open(t, c)
	err = s.Build(s.Sets[:1])
	if _, blamesTree := errors.AsType[*BuildError](err); !diskcache.IsFull(err) || blamesTree || s.Warning != "" {
		t.Fatalf("got the error %#v and the warning %q, want a full disk", err, s.Warning)
	}
	if text := err.Error(); strings.Count(text, "the disk is full") != 1 || !strings.Contains(text, "vmreplay cache trim") {
		t.Errorf("got %q, want the cause and the remedy", text)
	}
	if left, _ := filepath.Glob(filepath.Join(c.Cache, "*", "*.new")); left != nil {
		t.Errorf("the build has left %v", left)
	}
}

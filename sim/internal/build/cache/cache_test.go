package cache

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/diskcache"
)

func newCache(t *testing.T, dir string) *BuildCache {
	t.Helper()
	c, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Release)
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
		path, _, err := c.Binary(key, func(path string) error { return os.WriteFile(path, []byte("ten bytes!"), 0o755) })
		if err != nil {
			t.Fatal(err)
		}
		c.Release()
		return path
	}
	first, second := use("first"), use("second")
	use("first")
	if third := use("third"); !isThere(first) || isThere(second) || !isThere(third) {
		t.Errorf("got first: %v, second: %v, third: %v; want only the second removed", isThere(first), isThere(second), isThere(third))
	}

	t.Setenv(diskcache.EnvLimit, "much")
	if _, err := Open(t.TempDir()); err == nil || !strings.Contains(err.Error(), diskcache.EnvLimit) {
		t.Errorf("got the error %v, want one that names the variable", err)
	}
}

func TestTrimmingSparesABuildAndARun(t *testing.T) {
	t.Setenv(diskcache.EnvLimit, "0")
	c := newCache(t, t.TempDir())
	pod, err := c.File("pod.json", []byte("{}"))
	if err != nil {
		t.Fatal(err)
	}
	var source string
	binary, _, err := c.Binary("key", func(path string) (err error) {
		source, err = c.File("a.go", []byte("package a\n"))
		err = errors.Join(err, os.WriteFile(path, []byte("x"), 0o755))
		if trimAll(t, c.Dir); !isThere(source) {
			t.Error("a file was trimmed during its build")
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if trimAll(t, c.Dir); !isThere(binary) || !isThere(pod) || isThere(source) {
		t.Errorf("during the run, got the binary: %v, the pod: %v, the source: %v; want the first two", isThere(binary), isThere(pod), isThere(source))
	}
	c.Release()
	if trimAll(t, c.Dir); isThere(binary) || isThere(pod) {
		t.Error("the files were not trimmed after the run")
	}
}

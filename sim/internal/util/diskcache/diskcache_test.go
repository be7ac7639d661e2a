package diskcache

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

const day = 24 * time.Hour

// files are the contents of the test cache, each of 100 bytes. The first five are in the order of their last use.
var files = []string{
	"crds/build/a", "gate/bin/old", "bundles/hash/programs/a", "gate/src/a.go", "gate/bin/new",
	"findings/repository/3f9a12c4/finding.json", "envtest/etcd",
}

func filled(t *testing.T) *Cache {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Setenv(EnvLimit, "")
	c, err := Open()
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range files {
		testfiles.Write(t, filepath.Join(c.Dir, name), strings.Repeat("x", 100))
		ago := time.Duration(10-i) * day
		if i >= 5 {
			ago = 400 * day
		}
		for ; name != "."; name = filepath.Dir(name) {
			age(t, filepath.Join(c.Dir, name), ago)
		}
	}
	return c
}

func age(t *testing.T, path string, ago time.Duration) {
	t.Helper()
	if err := os.Chtimes(path, time.Time{}, time.Now().Add(-ago)); err != nil {
		t.Fatal(err)
	}
}

func removed(c *Cache) (names []string) {
	for _, name := range files {
		if _, err := os.Stat(filepath.Join(c.Dir, name)); err != nil {
			names = append(names, name)
		}
	}
	return names
}

func TestTrim(t *testing.T) {
	tests := []struct {
		name       string
		limit      Size
		hold, idle string
		removed    []string
		inUse      int
	}{
		{name: "within the limit", limit: 500},
		{name: "least recently used first", limit: 250, removed: files[:3]},
		{name: "findings and unknown files stay", removed: files[:5]},
		{name: "long unused", limit: 500, idle: "gate/bin/new", removed: files[4:5]},
		{name: "a held file", hold: "gate/bin/old", removed: []string{files[0], files[2], files[3], files[4]}, inUse: 1},
		{name: "a held bundle", hold: "bundles/hash", removed: []string{files[0], files[1], files[3], files[4]}, inUse: 1},
		{name: "a held part", hold: "gate/bin", removed: []string{files[0], files[2], files[3]}, inUse: 2},
		{name: "holding is a use", limit: 100, hold: "gate/bin/old", removed: []string{files[0], files[2], files[3], files[4]}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			c := filled(t)
			if test.idle != "" {
				age(t, filepath.Join(c.Dir, test.idle), 31*day)
			}
			if test.hold != "" {
				held, err := Hold(filepath.Join(c.Dir, test.hold))
				if err != nil {
					t.Fatal(err)
				}
				defer held.Close()
			}
			got, err := c.Trim(test.limit)
			n := len(test.removed)
			if want := (Trimmed{Amount{n, Size(100 * n)}, Amount{test.inUse, Size(100 * test.inUse)}, Size(500 - 100*n)}); err != nil || got != want {
				t.Errorf("got %+v, error %v; want %+v", got, err, want)
			}
			if diff := cmp.Diff(test.removed, removed(c)); diff != "" {
				t.Errorf("removed (-want +got):\n%s", diff)
			}
		})
	}
}

func TestConcurrentTrimsRemoveTheExcessOnce(t *testing.T) {
	c := filled(t)
	t.Setenv(EnvLimit, "300B")
	var trims sync.WaitGroup
	for range 8 {
		trims.Go(func() {
			if err := Enforce(); err != nil {
				t.Error(err)
			}
		})
	}
	trims.Wait()
	if diff := cmp.Diff(files[:2], removed(c)); diff != "" {
		t.Errorf("removed (-want +got):\n%s", diff)
	}
}

// Whichever of Hold and Trim is first, a held entry exists.
func TestHoldRacesWithTrim(t *testing.T) {
	c := filled(t)
	path := filepath.Join(c.Dir, "gate/bin/raced")
	for range 200 {
		testfiles.Write(t, path, "x")
		var trim sync.WaitGroup
		trim.Go(func() { entry{path: path}.remove() })
		held, err := Hold(path)
		trim.Wait()
		if _, gone := os.Stat(path); (err == nil) != (gone == nil) || err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatalf("Hold returned %v, and Stat %v", err, gone)
		}
		if err == nil {
			held.Close()
		}
	}
}

func TestMakeRoom(t *testing.T) {
	c := filled(t)
	if c.MakeRoom(1); removed(c) != nil {
		t.Errorf("removed %v, although the disk has room", removed(c))
	}
	if c.free(150); !cmp.Equal(removed(c), files[:2]) {
		t.Errorf("removed %v for 150 bytes, want %v", removed(c), files[:2])
	}
	if c.MakeRoom(1 << 60); !cmp.Equal(removed(c), files[:5]) {
		t.Errorf("removed %v for more than the disk has, want %v", removed(c), files[:5])
	}
}

func TestUsage(t *testing.T) {
	c := filled(t)
	goCache := testfiles.New(t, map[string]string{"00/a": "abc"})
	t.Setenv("GOCACHE", goCache)
	want := &Usage{
		Dir: c.Dir, Limit: DefaultLimit, Total: 500, Findings: Amount{1, 100}, Other: 100, Go: &Folder{goCache, 3},
		Parts: []Part{{"programs", Amount{2, 200}}, {"build files", Amount{1, 100}}, {"bundles", Amount{1, 100}}, {"parsed CRDs", Amount{1, 100}}, {"diff results", Amount{}}, {"pack scenarios", Amount{}}, {"suite results", Amount{}}, {"search memories", Amount{}}},
	}
	for _, path := range []string{os.Getenv("PATH"), ""} {
		if t.Setenv("PATH", path); path == "" {
			want.Go = nil
		}
		got, err := c.Usage(t.Context())
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("error %v (-want +got):\n%s", err, diff)
		}
	}
}

func TestSizes(t *testing.T) {
	for text, want := range map[string]Size{"0": 0, "12B": 12, "500MB": 500e6, "500m": 500e6, "2Gi": 2 * GiB, "1.5 GiB": 1536 * MiB, DefaultLimit.String(): DefaultLimit} {
		if got, err := ParseSize(text); err != nil || got != want {
			t.Errorf("%q: got %d, error %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "5", "-1GB", "GB", "1iB", "1e9B", "2GB ", "99999999999TB"} {
		if got, err := ParseSize(text); err == nil {
			t.Errorf("%q: got %d, want an error", text, got)
		}
	}
	if got := fmt.Sprint(Size(0), Size(1023), KiB, 1536*MiB, 2048*1024*GiB); got != "0 B 1023 B 1.0 KiB 1.5 GiB 2048.0 TiB" {
		t.Errorf("got %s", got)
	}
}

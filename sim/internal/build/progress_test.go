package build

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/build/cache"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A chanWriter sends each write to a channel.
type chanWriter chan string

func (s chanWriter) Write(b []byte) (int, error) {
	s <- string(b)
	return len(b), nil
}

// A slow build is announced, with the duration of the previous one.
func TestSlowBuildIsAnnounced(t *testing.T) {
	b, _ := openIn(t, t.TempDir())
	lines := make(chanWriter)
	b.progress.messages = lines
	b.progress.announceAfter = time.Millisecond
	broken := errors.New("broken")
	for i, then := range []string{"the first build takes several minutes", "the first build takes several minutes", "the last build took 0s"} {
		_, _, err := b.cachedBinary(strconv.Itoa(i), "the tree", " of "+then, func(path string) error {
			if got := <-lines; got != "building the tree of "+then+": "+then+"\n" {
				t.Errorf("got %q", got)
			}
			if i == 0 {
				return broken
			}
			return os.WriteFile(path, nil, 0o755)
		})
		if (i == 0) != errors.Is(err, broken) {
			t.Fatal(err)
		}
	}
}

// A fakeMeter sends the counts that it is shown to a channel.
type fakeMeter struct {
	io.Writer
	counts chan [2]int
}

func (m fakeMeter) MeterBuild() (time.Duration, func(done, total int), func()) {
	return time.Millisecond, func(done, total int) {
		select {
		case m.counts <- [2]int{done, total}:
		default:
		}
	}, func() {}
}

// The total is the number of packages that are not in Go's build cache, and the build reaches it.
func TestPackagesAreCounted(t *testing.T) {
	dir := testfiles.New(t, map[string]string{
		"go.mod":    tinyMod,
		"a/a.go":    fmt.Sprintf("package a\n\nconst A = %q\n", rand.Text()), // never in the build cache
		"b/b.go":    "package b\n\nimport \"tiny.example/a\"\n\nconst B = a.A\n",
		"c.go":      "package c\n\nimport \"tiny.example/b\"\n\nconst C = b.B\n",
		"c_test.go": "package c\n\nimport \"testing\"\n\nfunc TestC(*testing.T) {}\n",
	})
	c, err := cache.Open(filepath.Join(t.TempDir(), "a cache"))
	if err != nil {
		t.Fatal(err)
	}
	meter := fakeMeter{io.Discard, make(chan [2]int)}
	b, _ := openIn(t, dir)
	shown := progress{messages: meter, cache: c}
	if _, err := b.Go.Run("build", "testing/internal/testdeps"); err != nil {
		t.Fatal(err)
	}
	counting, stop := shown.countPackages(b.Go, nil, []string{"."}, true)
	defer stop()
	for _, step := range []struct {
		command string
		done    int
	}{{"build ./a", 1}, {"build ./b", 2}, {"test -c -vet=off -o=" + os.DevNull, 4}} {
		if _, err := b.Go.Run(slices.Insert(strings.Fields(step.command), 1, counting...)...); err != nil {
			t.Fatal(err)
		}
		<-meter.counts // it may have been read before the command ended
		if got, want := <-meter.counts, [2]int{step.done, 4}; got != want {
			t.Fatalf("after go %s: got %v, want %v", step.command, got, want)
		}
	}
	if flags, _ := shown.countPackages(b.Go, []string{"-toolexec=own"}, nil, true); flags != nil {
		t.Errorf("got %q, which would replace the user's -toolexec", flags)
	}
}

func TestVetIsCountedAfterTheCompiler(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"log": "a\nb\nc\n(link)\n(vet)a\n(vet)b\n"})
	count := &packageCount{log: filepath.Join(dir, "log"), hasOneBinary: true, announceVet: func() {}}
	meter := fakeMeter{io.Discard, make(chan [2]int)}
	go count.watch(t.Context(), meter, 0)
	if got, want := <-meter.counts, [2]int{1, 3}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestARecordIsVoidWithoutGosCache(t *testing.T) {
	dir := testfiles.New(t, map[string]string{"runtime-d": ""})
	compiled := filepath.Join(dir, "runtime-d")
	record := filepath.Join(dir, "record")
	testfiles.Write(t, record, fmt.Sprintf(`{"Compiled": [%q]}`, compiled))
	if err := new(Builder).loadRecord(record); err != nil {
		t.Fatal(err)
	}
	os.Remove(compiled)
	if err := new(Builder).loadRecord(record); err == nil {
		t.Error("expected no record after go clean -cache, found one")
	}
}

package checkout

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/agent/bubble"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build/buildtest"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// The worker has the form of OpenCensus's: it selects on its requests and on a ticker.
const backgroundMain = `package main

import (
	"fmt"
	"os"
	"time"

	"github.com/fsnotify/fsnotify"
	old "gopkg.in/fsnotify.v1"
)

var (
	requests = make(chan chan int, 1024)
	early, _ = fsnotify.NewWatcher()
)

func init() {
	go func() {
		ticker := time.NewTicker(time.Hour)
		for {
			select {
			case answer := <-requests:
				answer <- time.Now().Year()
			case <-ticker.C:
			}
		}
	}()
}

func main() {
	began := time.Now()
	for range 2 {
		answer := make(chan int)
		requests <- answer
		fmt.Println("worker", <-answer, time.Since(began))
		time.Sleep(time.Second)
	}
	const file = "/etc/operator/watched"
	a, _ := fsnotify.NewWatcher()
	b, _ := old.NewWatcher()
	a.Add("/etc/operator")
	os.WriteFile(file, nil, 0o600)
	fmt.Println((<-a.Events).Name, b.Add(file), early.Add(file))
	late := 0
	for i := range 100 {
		time.AfterFunc(time.Second, func() { os.WriteFile(file, fmt.Append(nil, i), 0o600) })
		at := time.Now().Add(time.Second)
		if (<-a.Events).Op != fsnotify.Write || (<-b.Events).Op != old.Write || (<-early.Events).Op != fsnotify.Write || !time.Now().Equal(at) {
			late++
		}
	}
	os.Remove(file)
	fmt.Println("late", late, (<-a.Events).Op, a.Close(), b.Close(), early.Close())
	os.Exit(0)
}
`

// A goroutine of init answers in virtual time, and watchers of both libraries get each event at the time of the change.
func TestInitGoroutinesAndWatchers(t *testing.T) {
	buildtest.UseProxy(t, buildtest.ServeModules(map[string]string{"fsnotify.go": "package fsnotify\n", "backend.go": "package fsnotify\n\ntype Watcher int\n"}))
	dir := testfiles.New(t, map[string]string{
		"go.mod":      tinyMod + "require github.com/fsnotify/fsnotify v1.9.0\nrequire gopkg.in/fsnotify.v1 v1.4.7\n",
		"cmd/main.go": backgroundMain, "binding.go.txt": mainBinding,
	})
	buildtest.GoOutput(t, dir, "mod", "tidy")
	s := open(t, Config{Tree: Tree{Dir: dir, Package: "./cmd"}, Binding: filepath.Join(dir, "binding.go.txt"), Cache: t.TempDir()})
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"info : worker 2030 0s", "info : worker 2030 1s", "info : /etc/operator/watched <nil> <nil>",
		"info : late 0 REMOVE <nil> <nil> <nil>", "ended: exit status 0",
	}
	for range 2 {
		var engine podEngine
		report := s.Runner(None)(func(time.Time) protocol.Engine { return &engine }, bubble.Options{})
		if !report.Clean() || !slices.Equal(engine.log, want) {
			t.Fatalf("want a clean report and %q, got %+v and\n%s", want, report, strings.Join(engine.log, "\n"))
		}
		if slices.ContainsFunc(report.Reads, func(r protocol.Read) bool { return strings.HasPrefix(r.Name, "/etc/operator") }) {
			t.Errorf("a scan counts as a read: %+v", report.Reads)
		}
	}
}

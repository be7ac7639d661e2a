package simulator_test

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/build/checkout"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// joiningMain adds the member that its argument names, every 10 seconds.
const joiningMain = `package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"joining.example/db"
)

func main() {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		members, err := (&db.Client{}).Add(ctx, os.Args[1])
		cancel()
		fmt.Println(members, err, db.Describe("size", 1, 2))
		time.Sleep(10 * time.Second)
	}
}
`

const joiningDB = `package db

import (
	"context"
	"net"
)

type Client struct{}

func (*Client) Add(_ context.Context, name string) ([]string, error) {
	_, err := net.Dial("tcp", name)
	return nil, err
}

func Describe(string, ...int) string { return "real" }
`

const joiningFakes = `//go:build vmreplay

package db

import (
	"context"
	"errors"
	"fmt"
	"time"

	"joining.example/limits"
)

//vmreplay:pods
var pods []struct{ Metadata struct{ Name string } }

var members = []string{"founder"}

var errFull = errors.New("full")

//vmreplay:replace Add
func (c *Client) fakeAdd(ctx context.Context, name string) ([]string, error) {
	switch {
	case name == "panics":
		_ = members[7]
	case name == "sleeps":
		time.Sleep(time.Second)
	case name == "recurses":
		return c.Add(ctx, name)
	case len(members) == limits.Members:
		return nil, errFull
	}
	members = append(members, name+Describe("@"))
	return members, nil
}

//vmreplay:replace Describe
func fakeDescribe(what string, numbers ...int) string {
	if len(numbers) == 0 {
		return what + pods[0].Metadata.Name
	}
	return fmt.Sprint(what, numbers, len(members))
}
`

const joiningScenario = `apiVersion: vmreplay/v1alpha1
kind: Scenario
metadata: {name: joining}
given:
  objects:
    - {apiVersion: v1, kind: Pod, metadata: {name: db-0, namespace: default}, spec: {containers: [{name: db, image: db}]}}
controllers: [{name: operator, type: tree}]
until: 25s
expect: [{name: has-its-pod, always: "pods().size() == 1"}]
`

func joining(t *testing.T) checkout.Config {
	t.Helper()
	dir := testfiles.New(t, map[string]string{
		"go.mod": "module joining.example\n\ngo 1.21\n", "main.go": joiningMain, "joining.yaml": joiningScenario,
		"db/db.go": joiningDB, "db/vmreplay_fakes.go": joiningFakes, "limits/limits.go": "package limits\n\nconst Members = 3\n",
	})
	return checkout.Config{Tree: checkout.Tree{Dir: dir, Package: "."}, Main: &agent.Pod{}, Cache: t.TempDir()}
}

func openTree(t *testing.T, c checkout.Config) *checkout.Subject {
	t.Helper()
	s, err := checkout.Open(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s
}

// modificationTimes returns the modification time of every file and directory below dir.
func modificationTimes(t *testing.T, dir string) map[string]time.Time {
	t.Helper()
	all := map[string]time.Time{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err == nil {
			all[path] = info.ModTime()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// buildJoining builds the program, which gets the member as its argument.
func buildJoining(t *testing.T, c checkout.Config, member string) *checkout.Subject {
	t.Helper()
	c.Main = &agent.Pod{Args: []string{member}}
	s := openTree(t, c)
	if err := s.Build(s.Sets); err != nil {
		t.Fatal(err)
	}
	return s
}

// runJoining runs the program twice, and requires equal runs.
func runJoining(t *testing.T, c checkout.Config, s *checkout.Subject, schedule ...engine.Fault) *run.Result {
	t.Helper()
	simulator, err := sim.New()
	if err != nil {
		t.Fatal(err)
	}
	loaded, err := simulator.Load(filepath.Join(c.Tree.Dir, "joining.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o := sim.Options{Runner: s.Runner(checkout.None, loaded[0].Controllers...), Schedule: schedule, Exchanges: true}
	first, second := sim.Run(t, loaded[0], checkout.None, o), sim.Run(t, loaded[0], checkout.None, o)
	if first.Trace.Hash != second.Trace.Hash || first.Detail != second.Detail || len(first.Unapplied) > 0 {
		t.Errorf("want two equal runs with all faults, got %q and %q, without %q", first.Detail, second.Detail, first.Unapplied)
	}
	return first
}

func TestReplacedFunctions(t *testing.T) {
	c := joining(t)
	before := modificationTimes(t, c.Tree.Dir)
	addsA := buildJoining(t, c, "a")
	const add, describe = "operator: call db.Client.Add a func #1", "operator: call db.Describe size func-no-error #1"
	const one, two, full = "[founder a@db-0] <nil> size[1 2] 2", "[founder a@db-0 a@db-0] <nil> size[1 2] 3", "[] full size[1 2] 3"
	for name, test := range map[string]struct {
		schedule []engine.Fault
		want     []string
	}{
		"no fault":                    {nil, []string{one, two, full}},
		"a reset has no effect":       {[]engine.Fault{{Point: add, Effect: fault.Reset(true)}}, []string{"[] read: connection reset by peer size[1 2] 1", one, two}},
		"a lost reply has its effect": {[]engine.Fault{{Point: add, Effect: fault.Lost(true)}}, []string{"[] read: connection reset by peer size[1 2] 2", two, full}},
		"a delay ends at the timeout": {[]engine.Fault{{Point: add, Delay: 4 * time.Second}}, []string{"[] context deadline exceeded size[1 2] 1", one, two}},
		"the state survives a crash":  {[]engine.Fault{{Point: add, Effect: fault.Crash{When: fault.After, Restart: 10 * time.Second}}}, []string{two, full}},
		"no error, no failure":        {[]engine.Fault{{Point: describe, Effect: fault.Reset(true)}}, []string{one, two, full}},
	} {
		t.Run(name, func(t *testing.T) {
			r := runJoining(t, c, addsA, test.schedule...)
			var printed []string
			for _, note := range r.Trace.Notes {
				if note.Source == protocol.SourceLog {
					printed = append(printed, note.Text)
				}
			}
			if diff := cmp.Diff(test.want, printed); diff != "" || r.Status != run.Judged || r.Red() {
				t.Errorf("want a green run, got %q %q, and (-want +got)\n%s", r.Detail, r.Failed(), diff)
			}
		})
	}
	t.Run("the trace and the coverage", func(t *testing.T) {
		r := runJoining(t, c, addsA)
		step := r.Trace.Steps[slices.IndexFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Point.String() == add })]
		got := []string{string(step.Exchange.Body), string(step.Exchange.Answer), step.Exchange.Callers[0]}
		want := []string{`(*db.Client, *context.timerCtx, "a")`, `(["founder", "a@db-0"], nil)`, "main.go:15 main"}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("(-want +got)\n%s", diff)
		}
		if !slices.Contains(r.Blocks, source.FirstBlockID("main.go", []byte(joiningMain))) || slices.Contains(r.Blocks, source.FirstBlockID("db/db.go", []byte(joiningDB))) {
			t.Errorf("want main covered and the replaced Add not, got the blocks %x", r.Blocks)
		}
	})
	for member, want := range map[string]string{
		"panics":   "the fake panicked at vmreplay_fakes.go:25: runtime error: index out of range",
		"sleeps":   "expected the fake to return, found it blocked",
		"recurses": "a fake cannot call the function that it replaces",
	} {
		t.Run("a fake that "+member+" gives no verdict", func(t *testing.T) {
			r := runJoining(t, c, buildJoining(t, c, member))
			if r.Status != run.Hung || r.Red() || !strings.Contains(r.Detail, "db/vmreplay_fakes.go:22: ") || !strings.Contains(r.Detail, want) {
				t.Errorf("want no verdict, the line of the fake and %q, got %q: %s", want, r.Status, r.Detail)
			}
		})
	}
	if diff := cmp.Diff(before, modificationTimes(t, c.Tree.Dir)); diff != "" {
		t.Errorf("the tree has changed (-before +after)\n%s", diff)
	}
}

func TestTheKeyCoversFakesAndTheirImports(t *testing.T) {
	c := joining(t)
	keys := []string{openTree(t, c).Source()}
	for path, text := range map[string]string{"db/vmreplay_fakes.go": joiningFakes + "\nvar more int\n", "limits/limits.go": "package limits\n\nconst Members = 5\n"} {
		testfiles.Write(t, filepath.Join(c.Tree.Dir, path), text)
		key := openTree(t, c).Source()
		if slices.Contains(keys, key) {
			t.Errorf("want another key after an edit of %s, got the same", path)
		}
		keys = append(keys, key)
	}
}

func TestAChangedSignatureIsNamed(t *testing.T) {
	c := joining(t)
	testfiles.Write(t, filepath.Join(c.Tree.Dir, "db/db.go"), strings.Replace(joiningDB, "...int", "...int64", 1))
	s := openTree(t, c)
	err := s.Build(s.Sets)
	for _, want := range []string{
		"db/vmreplay_fakes.go:38: expected the signature of Describe, which is func(string, ...int64) (string), found func(string, ...int) (string)",
		"\ndb/vmreplay_fakes.go:38: cannot use fakeDescribe",
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

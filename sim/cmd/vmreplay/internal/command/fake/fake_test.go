package fake

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/callstack"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// module is an operator with two clients. The folders below deps stand for its dependencies.
var module = map[string]string{
	"go.mod": `module op.example

go 1.22

require (
	k8s.io/api v0.0.0
	wire.example v0.0.0
)

replace k8s.io/api => ./deps/api

replace wire.example => ./deps/wire
`,
	"deps/api/go.mod": "module k8s.io/api\n",
	"deps/api/core/v1/v1.go": `package v1

import "context"

type Pod struct{ Name string }

func Delete(context.Context, *Pod) error { return nil }
`,
	"deps/wire/go.mod":            "module wire.example\n",
	"deps/wire/internal/raw/r.go": "package raw\n\ntype Frame struct{ Ready bool }\n",
	"deps/wire/wire.go": `package wire

import "wire.example/internal/raw"

type Conn interface{ Ask(string) (*Status, error) }

type Mode int

const (
	Mode_NOT_SERVING Mode = iota
	Mode_SERVING
)

type Header struct{ Term int }

type Status struct {
	Header, LastError  *Header
	Next               *Status
	Frame              *raw.Frame
	Mode               Mode
	Healthy, IsLearner bool
	ready              bool
}

func Dial(string) (Conn, error) { return nil, nil }
`,
	"db/db.go": `package db

import w "wire.example"

type Report struct {
	Ready bool
	Phase Phase
}

type Phase string

const Failed, Running Phase = "Failed", "Running"

func dial(host string) (w.Conn, error) { return w.Dial(host) }

func Status(w string) (*status, error) {
	c, _ := dial(w)
	return c.Ask("status")
}

func Reports(hosts ...string) (all []Report, _ error) {
	_, err := w.Dial(hosts[0])
	return nil, err
}

func Unused() error { _, err := w.Dial(""); return err }

func First[T any](all []T) T { return all[0] }

type status = w.Status
`,
	"web/web.go": `package web

import (
	"context"
	"net"

	v1 "k8s.io/api/core/v1"
)

type Client struct{ Leader string }

type Promoter interface{ Promote(*v1.Pod) error }

func (c *Client) send(host string) error {
	_, err := net.Dial("tcp", host)
	return err
}

func (c *Client) Promote(pod *v1.Pod) error { return c.send(pod.Name) }

func (c *Client) Ping(string) error { return c.send("ping") }

func (c *Client) IsReady() bool { return c.Ping("") == nil }

func HandOver(c *Client, p Promoter, pod *v1.Pod) error {
	c.Leader = pod.Name
	return p.Promote(pod)
}

func Drain(ctx context.Context, pod *v1.Pod) error {
	net.Dial("tcp", pod.Name)
	return v1.Delete(ctx, pod)
}
`,
	"main.go": `package main

import (
	"op.example/db"
	"op.example/web"
)

func main() {
	db.Status("")
	db.Reports("")
	web.HandOver(nil, nil, nil)
}
`,
}

func load(t *testing.T) (p *typedModule, dir string) {
	t.Helper()
	dir = testfiles.New(t, module)
	p, err := loadModule(t.Context(), dir, nil, ".")
	if err != nil {
		t.Fatal(err)
	}
	return p, dir
}

func frame(file string, line int) callstack.Frame { return callstack.Frame{File: file, Line: line} }

func TestChoose(t *testing.T) {
	p, _ := load(t)
	for name, test := range map[string]struct {
		call unansweredCall
		want string
	}{
		"the wrappers that return an error":      {unansweredCall{From: frame("web/web.go", 15)}, "[web.Client.Promote web.Client.Ping] []"},
		"all used functions of the library":      {unansweredCall{From: frame("db/db.go", 14)}, "[db.Status db.Reports] []"},
		"the last place that can have dialed":    {unansweredCall{After: []callstack.Frame{frame("db/db.go", 28), frame("db/db.go", 21)}}, "[db.Status db.Reports] []"},
		"no function that also uses the cluster": {unansweredCall{From: frame("web/web.go", 31)}, "[] [web.Drain (web/web.go:30) calls the application, but it also uses the cluster: move the call into a function of its own]"},
	} {
		if got := fmt.Sprint(p.Choose([]unansweredCall{test.call})); got != test.want {
			t.Errorf("%s: want %s, got %s", name, test.want, got)
		}
	}
}

func TestNamed(t *testing.T) {
	p, _ := load(t)
	for name, want := range map[string]string{
		"Ping": "web.Client.Ping", "(*Client).Ping": "web.Client.Ping", "op.example/db.Status": "db.Status", "db.dial": "db.dial",
		"db.Statsu":  `the operator has no function "db.Statsu" (did you mean "db.Status"?)`,
		"net.Listen": `expected a function of the operator's own module, such as db.Client.Status, found "net.Listen": the module has none of that name`,
		"First":      "db/db.go:28: db.First cannot be replaced, because it is generic",
	} {
		if got := fmt.Sprint(p.Named(name)); !strings.Contains(got, want) {
			t.Errorf("%s: want %s, got %s", name, want, got)
		}
	}
}

func write(t *testing.T, p *typedModule, names ...string) ([]fileUpdate, error) {
	t.Helper()
	var functions []*fakeable
	for _, name := range names {
		f, err := p.Named(name)
		if err != nil {
			t.Fatal(err)
		}
		functions = append(functions, f)
	}
	return p.Write(functions)
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

const wantedFakes = `package db

import (
	corev1 "k8s.io/api/core/v1"
	w "wire.example"
)

// fakePods holds the pods of all namespaces during each call.
//
//vmreplay:pods
var fakePods []corev1.Pod

//vmreplay:replace Status
func fakeStatus(wArg string) (*status, error) {
	return &status{
		Header:  &w.Header{},
		Mode:    w.Mode_SERVING,
		Healthy: true,
	}, nil
}

//vmreplay:replace Reports
func fakeReports(hosts ...string) ([]Report, error) {
	var all []Report
	for range hosts {
		all = append(all, Report{
			Ready: true,
			Phase: Running,
		})
	}
	return all, nil
}
`

func TestWrittenFakesAreHealthyAndCompile(t *testing.T) {
	p, dir := load(t)
	if _, err := write(t, p, "db.Status", "Reports", "Promote", "Ping", "IsReady", "Drain"); err != nil {
		t.Fatal(err)
	}
	text := read(t, filepath.Join(dir, "db/vmreplay_fakes.go"))
	_, body, _ := strings.Cut(text, "package db")
	if diff := cmp.Diff(wantedFakes, "package db"+body); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	build := exec.CommandContext(t.Context(), "go", "build", "-tags=vmreplay", "./db", "./web")
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Errorf("want fakes that compile, got %v\n%s", err, out)
	}
}

func TestWriteKeepsEdits(t *testing.T) {
	p, dir := load(t)
	path := filepath.Join(dir, "db/vmreplay_fakes.go")
	const top, rest = "//go:build vmreplay\n\npackage db\n\nimport \"errors\" // mine\n", "\n//vmreplay:replace Unused\nfunc fakeDial( ) error { return errors.New(\"\") }\n"
	testfiles.Write(t, path, top+rest)
	changes, err := write(t, p, "Unused", "dial")
	if got := fmt.Sprint(changes[0].Added, changes[0].Kept, err); got != "[db.dial] [db.Unused] <nil>" {
		t.Errorf("want dial added and Unused kept, got %s", got)
	}
	want := top + "\nimport (\n\tw \"wire.example\"\n)\n" + rest + "\n//vmreplay:replace dial\nfunc fakeDial2(host string) (w.Conn, error) {\n\treturn nil, nil\n}\n"
	if diff := cmp.Diff(want, read(t, path)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	testfiles.Write(t, path, top+"func {")
	if _, err := write(t, p, "dial"); err == nil || read(t, path) != top+"func {" {
		t.Errorf("want an error for a file with a mistake, and the file as it was, got %v", err)
	}
}

func TestUnansweredCallsThatBlockAReconcile(t *testing.T) {
	step := func(host string, callers ...string) engine.Step {
		return engine.Step{Point: engine.Point{Verb: engine.VerbCall, Kind: host}, Exchange: &engine.Exchange{Callers: callers}}
	}
	result := &engine.Trace{
		Steps: []engine.Step{step("db:1"), step("db:1"), step("db:2", "a.go:3 f", "b.go:1 g"), step("db:2", "a.go:3 f"), step("db:3", "a.go:9 report"), step("stubbed:1", "a.go:4 f")},
		Ran:   []engine.Ran{{Path: []*engine.Waypoint{{File: "b.go", Line: 1}, {File: "a.go", Line: 2}}}, {After: 1, Path: []*engine.Waypoint{{File: "later.go"}}}},
	}
	calls := unansweredIn(result, []run.Advice{{Kind: run.UnsupportedProtocol, Subject: "db"}})
	got := blockingCalls(calls, []coverage.CoveredFile{{Path: "a.go", Blocks: []coverage.CoveredBlock{{StartLine: 1, EndLine: 5, Reachable: true}, {StartLine: 8, EndLine: 9}}}})
	want := []unansweredCall{{After: []callstack.Frame{frame("a.go", 2), frame("b.go", 1)}}, {From: callstack.Parse("a.go:3 f")}}
	if diff := cmp.Diff(want, got); diff != "" || len(blockingCalls(calls, nil)) != 3 {
		t.Errorf("want all 3 calls if none is in a reconcile, got %v, and (-want +got)\n%s", blockingCalls(calls, nil), diff)
	}
}

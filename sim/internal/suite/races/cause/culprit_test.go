package cause

import (
	"net/http"
	"os"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races/racestest"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestOnlyAnErrorThatLastsIsDecisive(t *testing.T) {
	const worker = "backup default/nightly"
	returning := func(texts ...string) *suite.TestRun {
		run := &suite.TestRun{}
		for i, text := range texts {
			run.Errors = append(run.Errors, suite.ReconcileError{Worker: worker, Text: text, At: time.Duration(i+1) * time.Second})
		}
		return run
	}
	stuck := returning("refused", "gone", "gone", "gone")
	recovered := returning("gone", "gone", "gone")
	recovered.Operations = []*suite.Operation{{Worker: worker, Raised: time.Minute}}
	outage := returning("refused", "refused", "refused")
	outage.Operations = []*suite.Operation{{Worker: worker, At: 2500 * time.Millisecond, Fault: engine.Fault{Effect: fault.Status(http.StatusInternalServerError)}}}
	for name, c := range map[string]struct {
		failing, passing *suite.TestRun
		want             string
	}{
		"stuck":                    {stuck, returning(), "gone"},
		"a passing run recovers":   {stuck, recovered, "gone"},
		"a passing run has it too": {stuck, returning("gone"), ""},
		"recovered":                {recovered, returning(), ""},
		"injected":                 {outage, returning(), ""},
		"changing":                 {returning("gone", "gone", "busy"), returning(), ""},
	} {
		e, _ := decisiveError(c.failing, c.passing)
		racestest.ExpectEqual(t, name, e.Text, c.want)
	}
}

func moduleWith(t *testing.T, files map[string]string) suite.Module {
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	return suite.Module{Dir: dir}
}

func TestAnErrorHasItsInnermostLineInTheReconciler(t *testing.T) {
	m := moduleWith(t, map[string]string{
		"controller/backup.go": `package controller
func finalize() error { return fmt.Errorf("cannot finalize the backup: %w", remove()) }
func remove() error { return fmt.Errorf("cannot ensure that the snapshot is removed: %s/%s@%s: %w", pool, image, name, err) }`,
		"fake/storage.go": `package fake
func Remove() error { return fmt.Errorf("the volume lacks this snapshot: %s", name) }`,
	})
	files := []string{"controller/backup.go"}
	const chain = "cannot finalize the backup: cannot ensure that the snapshot is removed: pool/12@nightly: the volume lacks this snapshot: nightly"
	racestest.ExpectEqual(t, "line", lineOfError(m, chain, files), wire.StackLine{File: files[0], Line: 3, Function: "remove"})
	racestest.ExpectEqual(t, "line of a library's error", lineOfError(m, "connection refused", files), wire.StackLine{})
}

func TestADataRaceNamesItsVariable(t *testing.T) {
	s := &suite.BuiltSuite{Module: moduleWith(t, map[string]string{"cache.go": `package cache
import "example.com/store"
type Cache[T any] struct{ items map[string]T; hits int }
func (c *Cache[T]) Put(v T) { c.items["a"] = v }
func (c *Cache[T]) Drop() { delete(c.items, "a") }
func (c *Cache[T]) Size() int { return len(c.items) + c.hits }
func (c *Cache[T]) Hit() { c.hits++ }
func (c *Cache[T]) Reset() { c.items, c.hits = nil, 0 }
func one() { err := store.Open(); store.Go(func() { err = store.Open() }) }
func two() { err := store.Open(); store.Go(func() { err = store.Open() }) }`})}
	access := func(kind wire.AccessKind, number int) wire.MemoryAccess {
		line := wire.StackLine{File: "cache.go", Line: number}
		return wire.MemoryAccess{Kind: kind, Site: line, Stack: []wire.StackLine{line}}
	}
	for lines, want := range map[[2]int][]string{
		{4, 6}:   {"variable items at cache.go:3"},
		{5, 6}:   {"variable items at cache.go:3"},
		{7, 6}:   {"variable hits at cache.go:3"},
		{8, 6}:   nil,
		{9, 9}:   {"variable err at cache.go:9"},
		{10, 10}: {"variable err at cache.go:10"},
	} {
		race := &wire.DataRace{Accesses: [2]wire.MemoryAccess{access(wire.AccessWrite, lines[0]), access(wire.AccessRead, lines[1])}}
		racestest.ExpectEqual(t, race.Accesses[0].Line().String(), racingVariables(s, race), want)
	}
}

func TestErrorsAboutDifferentObjectsAreOneCulprit(t *testing.T) {
	about := func(name, problem string) string {
		run := &suite.TestRun{Operations: []*suite.Operation{{Object: engine.Ref{Kind: "Device", Name: name}}}}
		return withoutNames("cannot get Device/"+name+": "+problem, run)
	}
	racestest.ExpectEqual(t, "error", about("test-dns", "not found"), about("e", "not found"))
	racestest.ExpectEqual(t, "two problems are equal", about("a", "not found") == about("a", "forbidden"), false)
}

func TestACycleIsTheSameWhereverItIsEntered(t *testing.T) {
	victim := racestest.WaitIn("a_test.go", 0, 2)
	victim.IsCause = false
	one := BlameForDeadlock(racestest.DeadlockWith(wire.LockCycle, racestest.WaitIn("a.go", 1, 2), racestest.WaitIn("b.go", 2, 1)))
	other := BlameForDeadlock(racestest.DeadlockWith(wire.LockCycle, victim, racestest.WaitIn("b.go", 2, 1), racestest.WaitIn("a.go", 1, 2)))
	if !slices.Equal(one.Lines, other.Lines) {
		t.Errorf("got %v and %v", one.Lines, other.Lines)
	}
}

func TestACauseSkipsAClientThatWrapsAnother(t *testing.T) {
	caller := wire.StackLine{File: "controller.go", Line: 9, Function: "(*reconciler).Reconcile"}
	for _, c := range []struct {
		function, otherKind string
		isSkipped           bool
	}{
		{"(*countingClient).Update", "Secret", true},
		{"(*deployer).Update", "Pod", false},
		{"(*reconciler).update", "Secret", false},
		{"(*reconciler).Save", "Secret", false},
	} {
		inner := wire.StackLine{File: "client.go", Line: 3, Function: c.function}
		update := func(kind string) *suite.Operation {
			return &suite.Operation{Point: engine.Point{Verb: "update"}, Object: engine.Ref{Kind: kind}, Origin: &wire.Origin{Stack: []wire.StackLine{inner, caller}}}
		}
		run := []*suite.Operation{update("Pod"), update(c.otherKind)}
		r := &races.Race{Cause: inner, Sides: []races.RaceSide{{Stack: run[0].Stack}}}
		skipWrappers(run, r)
		racestest.ExpectEqual(t, c.function+" is skipped", r.Cause == caller, c.isSkipped)
	}
}

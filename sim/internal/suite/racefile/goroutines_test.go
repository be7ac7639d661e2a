package racefile

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/fault"
	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/races"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

func TestStallsAndDataRacesSurviveTheirFile(t *testing.T) {
	s, race := sample(t, "rings")
	s.BuildFlags = []string{"-race"}
	stack := race.Failure.Stack
	race.Failure.DataRace = &wire.DataRace{Accesses: [2]wire.MemoryAccess{{Kind: wire.AccessWrite, Site: stack[0], Stack: stack, Creation: stack}, {Kind: wire.AccessRead}}}
	race.Schedule.Entries[1].Faults = fault.Schedule{{Point: "goroutine: lock in Till.Open from the test #2", Delay: time.Millisecond}}
	content := Of(s, race).Text()
	write(t, "copy.yaml", content)
	if f := find(t, "copy.yaml"); !reflect.DeepEqual(&f.Race, race) || f.Text() != content {
		t.Errorf("read %+v from\n%s", f, content)
	}
	for _, c := range [][3]string{
		{"delay: 1ms", "status: 500", "expected only a delay"},
		{"lock in", "unlock in", "one of the verbs"},
		{"the test #2", "the test #0", `such as "goroutine: `},
		{"    - access: read\n", "", "expected two accesses"},
	} {
		write(t, "copy.yaml", strings.Replace(content, c[0], c[1], 1))
		if _, err := Find("copy.yaml"); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("with %q: got %v, want %q", c[1], err, c[2])
		}
	}
}

func TestRowsOfATestWithoutACluster(t *testing.T) {
	place := wire.SyncPlace{Verb: wire.SyncLock, Name: "lock in Get", Stack: []wire.StackLine{{File: "a.go", Line: 3}}}
	stall := wire.AppliedStall{SyncVisit: wire.SyncVisit{SyncPlace: place, N: 1}, Delay: 5, Overtaker: &wire.SyncVisit{SyncPlace: place, N: 2}}
	test := &suite.TestRun{Test: wire.Test{Name: "TestGet"}, End: 5, Failure: &wire.FailedAssertion{}, Stalls: []wire.AppliedStall{stall}}
	race := &races.Race{Sides: []races.RaceSide{{Test: test.Name, Point: stall.Overtaker.Point().String()}, {Test: test.Name, Point: stall.Point().String()}}}
	race.Schedule.Entries = []races.FaultedTest{{Name: test.Name}}
	v, err := NewView(&suite.BuiltSuite{}, race, &suite.SuiteResult{Tests: []*suite.TestRun{test}})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range v.Rows {
		got = append(got, fmt.Sprint(r.Side, r.Name()))
	}
	want := []string{"0 test: begin #1", "2 goroutine: lock in Get #1", "1 goroutine: lock in Get #2", "0 goroutine: continue in Get #1", "0 test: end #1"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

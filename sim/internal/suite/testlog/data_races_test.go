package testlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// raceReport returns the report of a race between a helper and one other line.
func raceReport(function, line string) string {
	return fmt.Sprintf(`==================
WARNING: DATA RACE
Write at 0x00c000120010 by goroutine 8:
  example.com/m/util.Wait()
      /ci/m/util/u.go:2 +0x44

Previous read at 0x00c000120010 by goroutine 7:
  example.com/m/shop.%s()
      /ci/m/%s +0x44
==================
`, function, line)
}

func raceVerdict(name string) string {
	return "--- FAIL: " + name + " (1s)\n    testing.go:1712: " + raceDetected + "\n"
}

func TestADataRaceFindsItsTest(t *testing.T) {
	const packageFails = "FAIL\texample.com/m/shop\t1.0s\n"
	inTest := raceReport("TestA.func1", "shop/a_test.go:12")
	inSpec := raceReport("init.func1.1", "shop/a_test.go:5")
	inHelpers := raceReport("Wait", "util/u.go:2")
	for _, c := range []struct{ log, want string }{
		{inTest, "TestA"},
		{inTest + raceVerdict("TestA"), "TestA"},
		{inTest + raceVerdict("TestParallel"), "TestA"},
		{inTest + "--- FAIL: TestA (1s)\n    " + raceVerdict("TestA/b"), "TestA/b"},
		{inSpec + raceVerdict("TestShop"), "A cart is paid"},
		{"=== RUN   TestA\n" + inHelpers + raceVerdict("TestA") + packageFails, "TestA"},
		{`<testsuite name="example.com/m/shop"><testcase name="TestA"><failure>` + inHelpers + "testing.go:1: " + raceDetected + "</failure></testcase></testsuite>", "TestA"},
	} {
		found, err := find(t, c.log)
		if err != nil || len(found) != 1 || found[0].Name != c.want || len(found[0].DataRaces) != 1 || found[0].Assertions() != nil {
			t.Errorf("want a data race of %q, got %+v, %v for\n%s", c.want, found, err, c.log)
		}
	}
	if _, err := find(t, inHelpers+packageFails); err == nil || !strings.Contains(err.Error(), "expected a test in the stacks") {
		t.Errorf("without a test: %v", err)
	}
	var log TestLog
	log.Add("operator.log", strings.NewReader(inHelpers))
	if log.HasTests {
		t.Error("the data race of an operator counts as a test")
	}
}

func TestADataRaceMatchesByBothAccesses(t *testing.T) {
	found, err := find(t, raceReport("TestA.func1", "shop/a_test.go:12"))
	if err != nil {
		t.Fatal(err)
	}
	at := func(file string, line int, function string) wire.MemoryAccess {
		return wire.MemoryAccess{Stack: []wire.StackLine{{File: file, Line: line, Function: function}}}
	}
	helper := at("util/u.go", 2, "Wait")
	for _, c := range []struct {
		other wire.MemoryAccess
		want  bool
	}{{at("shop/a_test.go", 12, "TestA.func2"), true}, {at("shop/a_test.go", 20, "TestA.func1"), true}, {at("shop/a_test.go", 20, "TestB"), false}, {helper, false}} {
		for _, accesses := range [][2]wire.MemoryAccess{{helper, c.other}, {c.other, helper}} {
			if got := found[0].HasDataRace(&wire.DataRace{Accesses: accesses}); got != c.want {
				t.Errorf("got %v for %+v", got, accesses)
			}
		}
	}
}

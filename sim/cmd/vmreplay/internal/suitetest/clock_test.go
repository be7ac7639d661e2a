package suitetest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

func TestFaultsOfTheClockAreFoundSavedAndFixed(t *testing.T) {
	const pkg = "./testdata/clock"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(goroutinesFixture)); err != nil {
		t.Fatal(err)
	}
	text, _ := vmreplayTest(t, dir, "--budget=40", pkg).expect(exitFailed,
		`"TestStampIsCurrent" fails +race of the test .*\n +Trigger +a second ends just after the clock is read at testdata/clock/ledger_test.go:9\n`,
		`then a goroutine reads the clock at testdata/clock/ledger.go:19`,
		`"TestSameMinute" fails +race of the test .*\n +Trigger +a minute ends just after`,
		`"TestSameDay" fails +race of the test .*\n +Trigger +a day ends just after`,
		`"TestEntriesAscend" fails +undecided race .*\n +Trigger +the clock shows the same time`,
		`the test needs no boundary to fail`,
		`5 new findings`)
	expectReleasedIDs(t, "clock", text)
	expectJudgedTests(t, "clock", text)
	again, _ := vmreplayTest(t, dir, "--budget=40", "--jobs=1", pkg).expect(exitFailed)
	if again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}

	id := regexp.MustCompile(`"TestStampIsCurrent" fails +race of the test +(\w+)`).FindStringSubmatch(text)[1]
	vmreplayTest(t, dir, "--replay", id, "--save").expect(exitFailed, `got the stamp`)
	savedFile := pkg + "/testdata/vmreplay/" + id + ".yaml"
	saved := contentOf(t, filepath.Join(dir, savedFile))
	if want := "clock: second ends after reading in the test #1"; !strings.Contains(saved, want) {
		t.Errorf("want the point %q in\n%s", want, saved)
	}
	vmreplay(t, dir, "show", id).expect(exitFailed, `a second ends just after`)

	source := contentOf(t, filepath.Join(dir, pkg, "ledger_test.go"))
	edit := func(old, fixed string) {
		write(t, dir, map[string]string{pkg + "/ledger_test.go": strings.Replace(source, old, fixed, 1)})
	}
	edit("\twant :=", "\ttime.Sleep(200 * time.Millisecond)\n\twant :=")
	vmreplayTest(t, dir, "--simulate", pkg).expect(exitFailed, `Trigger +a second ends just after the reading in the test #1`, `1 finding failed again`)
	edit("got != want {", "got < want {")
	vmreplayTest(t, dir, "--simulate", pkg).expect(exitOK, id+` no longer fails: the saved schedule passes, and \d+ similar`)

	write(t, dir, map[string]string{savedFile: strings.Replace(saved, "clock: second", "clock: week", 1)})
	vmreplayTest(t, dir, "--simulate", pkg).expect(exitBadInput, `expected one such as "clock: second ends after`)
}

func TestASecondMayEndBetweenTwoTimestampsOfTheServer(t *testing.T) {
	text, _ := vmreplayTest(t, suiteFixture, "--budget=48", "--verbose", "./testdata/stamps").expect(exitFailed,
		`^1\. "A timestamp is that of the object before" fails .*\n +Trigger +the test starts \S+ before the end of a second`,
		`\d+ of \d+ clock faults`, `^not tried +(nothing|\d+ probe)`, `1 new finding`)
	expectReleasedIDs(t, "timestamps", text)
}

func TestADateKeepsItsFraction(t *testing.T) {
	vmreplayTest(t, goroutinesFixture, "--simulate", "--date=2026-05-01T12:00:00.75Z", "-v", "-run=TestSoundWithinBounds", "./testdata/clock").
		expect(exitOK, `the entry has the time 12:00:00\.75`)
}

func TestAGoroutineMayRunInTheMiddleOfANestedBubble(t *testing.T) {
	text, _ := vmreplayTest(t, goroutinesFixture, "--budget=80", "./testdata/nested").expect(exitFailed,
		`^1\. "TestCacheFromOutside" fails`, `the entry is gone`, `1 new finding`)
	expectReleasedIDs(t, "nested bubble", text)
	again, _ := vmreplayTest(t, goroutinesFixture, "--budget=80", "--jobs=1", "./testdata/nested").expect(exitFailed)
	if again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
}

func TestTheRoundsOfOneTestShareProcesses(t *testing.T) {
	const rounds = 200
	spec := reproduceLog(t, "Summarizing 1 Failure:\n  [FAIL] A timestamp [It] lies between two readings of the clock\n  /ci/testdata/stamps/stamps_test.go:49\n")
	goTest := reproduceLog(t, "--- FAIL: TestSoundWithShortLimit (0.00s)\n")
	goTest.Dir = goroutinesFixture
	for name, r := range map[string]testRun{"a spec": spec, "a Go test": goTest} {
		r.Args = append(r.Args, "--format=json", "--budget="+strconv.Itoa(rounds))
		out, _ := r.expect(exitOK, `^result +not reproduced`, `^tried +200 schedules`)
		var outcome struct{ Runs int }
		if err := json.Unmarshal([]byte(out), &outcome); err != nil {
			t.Fatal(err)
		}
		if outcome.Runs == 0 || outcome.Runs > rounds/3 {
			t.Errorf("%s: want at most %d processes for %d rounds, got %d", name, rounds/3, rounds, outcome.Runs)
		}
	}
}

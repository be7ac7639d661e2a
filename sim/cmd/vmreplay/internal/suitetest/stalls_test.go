package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestStallsAreFoundSavedAndFixed(t *testing.T) {
	const pkg = "./testdata/stalls"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(goroutinesFixture)); err != nil {
		t.Fatal(err)
	}
	text, _ := vmreplayTest(t, dir, "--budget=40", pkg).expect(exitFailed,
		`^1\. "TestTwoWorkers" fails +bug of the `,
		`^2\. "TestGapBeforeWatch" fails .*\n +Trigger +a goroutine stalls for 1ms before it takes a lock at testdata/stalls/store.go:35`,
		`^3\. "TestSleepsAndHopes" fails +race of the test .*\n +Trigger +a goroutine stalls for [5-7]\dms before it takes a lock`,
		`40 schedules of 5 tests`, `3 new findings`)
	report, _ := vmreplayTest(t, dir, "--budget=40", "--format=json", pkg).expect(exitFailed)
	expectReleasedIDs(t, "stalls", report) // two of them are former IDs
	expectJudgedTests(t, "stalls", text)
	if strings.Contains(text, "TestSound") {
		t.Errorf("a stall has made a sound test fail:\n%s", text)
	}
	again, _ := vmreplayTest(t, dir, "--budget=40", "--jobs=1", pkg).expect(exitFailed)
	if again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}

	id := regexp.MustCompile(`--replay (\w+)`).FindAllStringSubmatch(text, -1)[1][1]
	vmreplayTest(t, dir, "--replay", id, "--save").expect(exitFailed, `the informer has missed the name`)
	saved := contentOf(t, filepath.Join(dir, pkg, "testdata/vmreplay", id+".yaml"))
	if want := "goroutine: lock in Store.Watch from Store.Inform #1"; !strings.Contains(saved, want) {
		t.Errorf("want the point %q in\n%s", want, saved)
	}

	source := contentOf(t, filepath.Join(dir, pkg, "store.go"))
	edit := func(old, fixed string) {
		write(t, dir, map[string]string{pkg + "/store.go": strings.Replace(source, old, fixed, 1)})
	}
	edit("\tclose(synced)\n", "\ts.List()\n\ts.List()\n\tclose(synced)\n")
	vmreplayTest(t, dir, "--simulate", pkg).expect(exitFailed, `1 finding failed again`)
	edit("\tclose(synced)\n\ts.Watch(names)\n", "\ts.Watch(names)\n\tclose(synced)\n")
	vmreplayTest(t, dir, "--simulate", pkg).expect(exitOK, id+` no longer fails: the saved schedule passes, and \d+ similar`)
}

func TestBusyGoroutinesLetTimePass(t *testing.T) {
	steps := func() []string {
		out, _ := vmreplayTest(t, goroutinesFixture, "--simulate", "-v", "./busy").expect(exitOK, `4 passed`)
		return regexp.MustCompile(`steps: .*`).FindAllString(out, -1)
	}
	first := steps()
	second := steps()
	if len(first) != 4 || !slices.Equal(first, second) {
		t.Errorf("want the same four counts in both runs, got %q and %q", first, second)
	}
}

func TestALostWakeUpIsAFindingAndAMissedDeadlineIsNot(t *testing.T) {
	text, _ := vmreplayTest(t, goroutinesFixture, "--budget=12", "./testdata/signals").expect(exitFailed,
		`^1\. "TestLostWakeUp" fails`, `^excused +"TestPollsUntilADeadline" .*the test polls`, `1 new finding`)
	expectReleasedIDs(t, "lost wake-up", text)
	excused := regexp.MustCompile(`--replay\s+(\w+)\s+repeats`).FindStringSubmatch(text)
	if excused == nil {
		t.Fatalf("expected the ID of the excused failure, found\n%s", text)
	}
	for range 2 {
		vmreplayTest(t, goroutinesFixture, "--replay", excused[1]).expect(exitOK, `^--- FAIL: TestPollsUntilADeadline`, `^excused .*the test polls`)
	}
}

func TestAGoroutineOfTheSetUpStartsLate(t *testing.T) {
	const pkg = "./testdata/latectx"
	search := func() string {
		text, _ := prebuilt(t, suiteFixture, pkg, "--budget=12").expect(exitFailed, `^1\. .*race of the test`, `1 new finding`,
			`a new goroutine of the set-up stalls`, `the set-up does not wait for its\s+goroutine`, `testdata/latectx/suite_test.go:44 in `, `the test uses\s+ctx\s+before`)
		return text
	}
	text := search()
	if again := search(); again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
	id := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(text)[1]
	vmreplayTest(t, suiteFixture, "--replay", id).expect(exitFailed, `1 finding failed again`)
}

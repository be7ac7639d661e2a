package suitetest

import (
	"regexp"
	"strings"
	"testing"
)

// searchTwice returns the output of a search that must print the same with any number of jobs.
func searchTwice(t *testing.T, search func(jobs string) testRun, code int, patterns ...string) string {
	t.Helper()
	text, _ := search("--jobs=2").expect(code, patterns...)
	if again, _ := search("--jobs=1").expect(code); again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
	return text
}

func TestASearchDoesNotUseUpTheTimeoutOfGinkgo(t *testing.T) {
	vmreplayTest(t, suiteFixture, "--budget=20", "--verbose", "-vet=off", "./testdata/ownlimit").
		expect(exitOK, `^done +nothing was found$`, `4 of 4 clock faults`)
}

const suiteLimit = "./testdata/suitelimit"

func TestATimeLimitOfTheSetUpIsNoRace(t *testing.T) {
	search := func(demand string) func(string) testRun {
		return func(jobs string) testRun {
			return vmreplayTest(t, goroutinesFixture, suiteLimit, "-vet=off", "--budget=10", jobs).with("DEMAND=" + demand)
		}
	}
	const usedUp = `^excused .*used\s+up\s+a\s+time\s+limit\s+of\s+the\s+whole\s+suite`
	searchTwice(t, search("context"), exitOK, usedUp)
	search("duration")("--jobs=2").expect(exitOK, `^excused .*the\s+suite\s+is\s+too\s+slow`)
}

func TestAFailureOutsideTheTestsHasItsOutputAndAReplay(t *testing.T) {
	const demand, output = "DEMAND=no worker", `a\s+worker\s+is\s+still\s+running`
	search := func(jobs string) testRun {
		return vmreplayTest(t, goroutinesFixture, suiteLimit, "-vet=off", "--budget=30", jobs).with(demand)
	}
	text := searchTwice(t, search, exitInconclusive, `^no verdict +schedule \d+ fails outside the tests`, output)
	id := regexp.MustCompile(`--replay\s+(\w{8})`).FindStringSubmatch(text)
	if id == nil || strings.Contains(text, "TestMain") {
		t.Fatalf("want a replay, and no guess at the cause, got\n%s", text)
	}
	vmreplayTest(t, goroutinesFixture, "--replay", id[1]).with(demand).
		expect(exitFailed, `^a worker is still running$`, `the suite fails outside its tests +undecided race`, `Trigger +a goroutine stalls`)
	vmreplayTest(t, goroutinesFixture, "--replay", id[1]).expect(exitOK, `no longer fails`)
}

func TestEqualReadingsNeedCodeWithoutWork(t *testing.T) {
	search := func(jobs string) testRun {
		return vmreplayTest(t, goroutinesFixture, "./testdata/equalclock", "-vet=off", "--budget=12", jobs)
	}
	searchTwice(t, search, exitFailed, `"TestNamesDiffer" fails`, `"TestOrderAfterWork" fails +race`, `the report does not follow the end`,
		`^excused +"TestSoundAroundAHash"`, `^excused +"TestSoundAroundALoop"`, `2 new findings`)
}

const lateStore = `package store

import "sync"

type Store struct {
	mu    sync.Mutex
	ready bool
}

func Open() *Store {
	s := &Store{}
	go func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.ready = true
	}()
	return s
}

func (s *Store) Ready() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ready
}
`

const testOfStore = `package store

import (
	"os"
	"testing"
	"time"
)

func TestReady(t *testing.T) {
	s := Open()
	switch os.Getenv("FIX") {
	case "sleep":
		expectAfterSleep(t, s.Ready)
	case "wait":
		await(s.Ready)
	default:
		time.Sleep(10 * time.Millisecond)
		if !s.Ready() {
			t.Fatal("not ready")
		}
	}
}
`

const helpersOfStore = `package store

import (
	"testing"
	"time"
)

func expectAfterSleep(t *testing.T, holds func() bool) {
	time.Sleep(500 * time.Millisecond)
	if !holds() {
		t.Fatal("still false")
	}
}

func await(holds func() bool) {
	for !holds() {
		time.Sleep(10 * time.Millisecond)
	}
}
`

func TestASavedFindingFailsInAnyFile(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, map[string]string{
		"go.mod":                "module example.com/store\n\ngo 1.27\n",
		"store/store.go":        lateStore,
		"store/store_test.go":   testOfStore,
		"store/helpers_test.go": helpersOfStore,
	})
	vmreplayTest(t, dir, "./store", "-vet=off", "--budget=12", "--save").expect(exitFailed, `1 new finding`)
	vmreplayTest(t, dir, "./store", "-vet=off", "--simulate").with("FIX=sleep").expect(exitFailed, `fails at store/helpers_test.go:11`, `1 finding failed again`)
	vmreplayTest(t, dir, "./store", "-vet=off", "--simulate").with("FIX=wait").expect(exitOK, `no longer fails`)
}

func TestReproduceTakesTheNameThatALogLacks(t *testing.T) {
	r := reproduceLog(t, "    ledger_test.go:70: got the stamp 12:00:01, want 12:00:00\n", "--test=StampIsCurrent", "--budget=8")
	r.Dir = goroutinesFixture
	r.expect(exitFailed, `the name of its test in --test`, `^test +"TestStampIsCurrent"`, `^result +reproduced`)
}

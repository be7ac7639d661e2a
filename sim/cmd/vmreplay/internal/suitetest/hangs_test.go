package suitetest

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const hangsPackage = "./testdata/hangs"

func simulateHangs(t *testing.T, args ...string) testRun {
	return vmreplayTest(t, goroutinesFixture, append([]string{"--simulate", hangsPackage}, args...)...)
}

// atHangLines replaces each <name> by the line of the fixture that has that comment, and lets the output wrap at each space.
func atHangLines(t *testing.T, patterns ...string) (expanded []string) {
	pairs := []string{" ", `\s+`}
	for _, file := range []string{"bank.go", "hangs_test.go"} {
		for i, line := range strings.Split(contentOf(t, filepath.Join(goroutinesFixture, hangsPackage, file)), "\n") {
			if _, name, hasComment := strings.Cut(line, " // "); hasComment {
				pairs = append(pairs, "<"+name+">", fmt.Sprintf(`(\./)?testdata/hangs/%s:%d\b`, file, i+1))
			}
		}
	}
	for _, pattern := range patterns {
		expanded = append(expanded, strings.NewReplacer(pairs...).Replace(pattern))
	}
	return expanded
}

func TestAllWaysToADeadlockAreOneFinding(t *testing.T) {
	const chain = `waits at <payee> for the lock that goroutine 1 has taken at <payer>`
	want := atHangLines(t, chain, `bug of the code`, `it also fails "TestRacy`, `1 new finding`)
	first, _ := simulateHangs(t, "-run=Racy|Sound", "--budget=16").expect(exitFailed, want...)
	expectReleasedIDs(t, "deadlock", first)
	expectJudgedTests(t, "deadlock", first)
	second, _ := simulateHangs(t, "-run=Racy|Sound", "--budget=16", "--jobs=1").expect(exitFailed)
	if first != second || strings.Contains(first, "TestSound") {
		t.Errorf("want two equal searches in which no sound test fails:\n%s%s", first, second)
	}
	id := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(first)[1]
	vmreplayTest(t, goroutinesFixture, "--replay", id).expect(exitFailed, atHangLines(t, chain)...)
}

func TestASearchGoesOnAfterTestsThatAlwaysHang(t *testing.T) {
	out, _ := simulateHangs(t, "-run=Stuck|CrashAfterStall", "--budget=12", "--verbose").expect(exitFailed, atHangLines(t,
		`the test waits at <second lock> for the lock that it has taken at <first lock>`,
		`the test waits at <second read> to read under the lock that goroutine 1 has asked for at <clearing>`,
		`goroutine 1 waits at <clearing> for the lock that the test has taken for reading at <first read>`,
		`has taken at <forgotten lock>, and has not released before its end`,
		`has taken for reading at <publisher>; goroutine 2 waits at <publication> to send`,
		`"TestStuckInParallel/hangs" fails at <workers>`,
		`for a WaitGroup; goroutine 1 waits at <result> to send on a channel$`,
		`the test fails at <publication>`, `panic: send on closed channel`,
	)...)
	if regexp.MustCompile(`TestStuckInParallel(/sound)?" fails|got stuck|before the timeout`).MatchString(out) {
		t.Errorf("want only the tests that hang to fail:\n%s", out)
	}
}

func TestACrashHasAPlace(t *testing.T) {
	for test, want := range map[string]string{
		"CrashOfTest":   `fails at <clearing>[^:]*: panic: runtime error: invalid memory address`,
		"CrashOfUnlock": `fails at <needless unlock>[^:]*: fatal error: sync: unlock of unlocked mutex$`,
	} {
		simulateHangs(t, "-run="+test, "--budget=1").expect(exitFailed, atHangLines(t, want)...)
	}
}

func TestATimeoutSaysWhoWaitsForWhom(t *testing.T) {
	want := atHangLines(t, `in TestStuckAfterExit, the test waits at <clearing> for the lock that goroutine 1 has taken at <forgotten lock>`)
	simulateHangs(t, "-run=StuckAfterExit", "-timeout=1m").expect(exitFailed, want...)
}

package suitetest

import (
	"path/filepath"
	"regexp"
	"testing"
)

func TestReproduceATimeoutFromAPastedMessage(t *testing.T) {
	inGoroutines := func(args ...string) testRun { return vmreplay(t, goroutinesFixture, args...) }
	report := filepath.Join(checkout, "fixtures/examples/reports/timeout.txt")
	reproduce := func() string {
		output, _ := inGoroutines("reproduce", report).expect(exitFailed, `^input +a test's name at \S+, and a pasted message`,
			`^result +reproduced in \S+ but only with an operation`, `a goroutine stalls for 2s`, `the limit is too short`)
		return regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(output)[1]
	}
	id := reproduce()
	if again := reproduce(); again != id {
		t.Errorf("the second search has found %s, and the first %s", again, id)
	}
	inGoroutines("test", "--replay", id).expect(exitFailed, `no parcel has arrived`, `timeout`)
	inGoroutines("test", "--replay", id).with("FIXED=1").expect(exitOK, `no longer fails`)

	// The test's race has another message than the report.
	other := temporaryInput(t, "issue.txt", "TestAwaitsTheSecondParcel fails with `connection reset by peer`.\n")
	inGoroutines("reproduce", other, "--budget=20").expect(exitOK, `the first parcel is missing`, `found only a failure without the text at`)
}

package suitetest

import (
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestTheSimulatedClockDecidesNoVerdict(t *testing.T) {
	run := func(flags ...string) testRun {
		return prebuiltWithoutCluster(t, "./testdata/timedwork", flags...)
	}
	const computing = `in .*timedwork after vmreplay has let its computing take no time`
	run("-test.run=DurationIsRecorded").expect(exitInconclusive, `TestDurationIsRecorded fails `+computing)
	for _, test := range []string{"TestBrokenBudget", "TestBrokenContext", "TestBrokenTimer", "TestBrokenFlag", "TestBrokenRequest"} {
		run("-test.run="+test).expect(exitInconclusive, test+` passes `+computing)
	}
	report := filepath.Join(t.TempDir(), "report.json")
	run("-test.run=Untimed", "-test.timeout=30ms", "--report=json="+report).expect(exitInconclusive, `TestUntimedWork passes `+computing)
	if text := contentOf(t, report); !strings.Contains(text, `"unexpected": "the test passes after vmreplay has let`) {
		t.Errorf("expected the report to say that the pass does not count, found\n%s", text)
	}
	run("-test.run=BrokenOnAnyClock|BrokenBudget").expect(exitFailed, `TestBrokenBudget passes `+computing, `failed: 1 simulated test`)

	trace := func() string {
		_, summary := run("-test.run=Generous|Allocates|Endless").expect(exitOK, `3 passed`)
		return regexp.MustCompile(`trace \w+`).FindString(summary)
	}
	if first, second := trace(), trace(); first != second || first == "" {
		t.Errorf("expected two equal runs, found %q and %q", first, second)
	}
}

func TestTheClockDecidesNoVerdictOfASearch(t *testing.T) {
	search := func(tests string) testRun {
		return simulatedPackage(t, "./testdata/timedwork", "--budget=1", "-run="+tests)
	}
	search("DurationIsRecorded|BrokenBudget").
		expect(exitInconclusive, `TestDurationIsRecorded`, `"TestBrokenBudget" passes after vmreplay has let its computing take no time`)
	search("BrokenWaitForProgram").
		expect(exitInconclusive, `"TestBrokenWaitForProgram" passes after vmreplay has let its started programs and its computing take no time`)
}

func TestTheTimeOfDayDecidesNoVerdict(t *testing.T) {
	awaitDaytime()
	issued := "ISSUED_AT=" + strconv.FormatInt(time.Now().Unix(), 10)
	today := func(flags ...string) testRun { // simulatedPackage chooses a date
		return vmreplay(t, goroutinesFixture, append([]string{"test", "--simulate", "-vet=off", "./testdata/timedwork", "-run=Token|Lease"}, flags...)...).with(issued)
	}
	today().expect(exitInconclusive, `TestTokenIsValid fails .* at the present time of day: pass --date now`)
	today("-skip=Token").expect(exitInconclusive, `TestBrokenLease passes .* at the present time of day: pass --date now`)
	today("-run=Window").expect(exitInconclusive, `TestBrokenWindow passes .* at the present time of day: pass --date now`)
	today("-skip=Token", "--budget=1").expect(exitInconclusive, `"TestBrokenLease" passes .* at the present time of day`)
	today("--date=now", "-skip=Lease").expect(exitOK)
	today("--date=2021-06-01").expect(exitFailed)
}

// awaitDaytime returns when the real clock differs from one that starts at midnight.
func awaitDaytime() {
	const margin = 2 * time.Minute
	time.Sleep(margin - time.Since(time.Now().Truncate(24*time.Hour)))
}

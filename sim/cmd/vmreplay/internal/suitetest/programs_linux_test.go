package suitetest

import "testing"

const programsPackage = "./testdata/programs"

func TestTimersFireAndSignalsArriveAsUnderGoTest(t *testing.T) {
	for range 2 { // the virtual times do not depend on how long the programs take
		prebuiltWithoutCluster(t, programsPackage, "-test.skip=Manual", "-test.v").
			expect(exitOK, `15 passed`, `stopped after 50ms$`, `piped after 0s$`, `finished after 0s$`)
	}
	// The suite is process 1 here.
	prebuiltWithoutCluster(t, programsPackage, "--budget=1", "-test.skip=Manual").expect(exitOK, `^done`)
}

func TestAProgramThatOverrunsItsDeadlineFails(t *testing.T) {
	const selection = "-test.run=ToolMeetsItsDeadline"
	prebuiltWithoutCluster(t, programsPackage, selection).expect(exitFailed, `signal: killed`, `1 failed`)
	prebuiltWithoutCluster(t, programsPackage, selection, "--budget=1").expect(exitInconclusive, `signal: killed`)
}

func TestAnUnhandledSignalFailsTheSuite(t *testing.T) {
	for _, test := range []string{"TestManualUnhandledSignal", "TestManualProgramEndsItsParent"} {
		prebuiltWithoutCluster(t, programsPackage, "-test.run="+test).expect(exitFailed, `^signal: terminated$`, `crashed during `+test)
	}
	prebuiltWithoutCluster(t, programsPackage, "-test.run=UnhandledSignal", "--budget=1").expect(exitFailed, `signal: terminated`)
}

func TestADaemonDoesNotHoldTheClock(t *testing.T) {
	prebuiltWithoutCluster(t, programsPackage, "-test.run=Daemons").
		expect(exitInconclusive, `1 passed, 0 failed`, `awaited fails .* refused to wait any longer for .*, which a started program has left running`)
}

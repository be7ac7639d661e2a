package suitetest

import "testing"

// The spec "exits" precedes "panics" in its container, and TestEndings precedes TestJobThatIsShort.
func TestSelectedSpecsAndTestsThatNeverStartAreCounted(t *testing.T) {
	prebuilt(t, suiteFixture, troubles, "-test.run=Endings|Job", "-test.skip=Cycles|IsLong", "-ginkgo.focus=exits|panics", "-test.paniconexit0=false").
		expect(exitFailed, `, 2 never started`)
}

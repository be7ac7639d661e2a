package suitetest

import (
	"regexp"
	"testing"
)

func TestALateStartShowsAControllerThatMustWatchAllAlong(t *testing.T) {
	const pkg = "./testdata/latestarts"
	search := func() testRun { return prebuilt(t, suiteFixture, pkg, "--budget=72") }
	text, _ := search().expect(exitFailed, `3 new findings`, `^1\. .*bug of the controller`, `^2\. .*bug of the controller`, `^3\. .*bug of the controller`,
		`the controller publisher starts \S+ late`, `gets\s+the\s+create\s+and\s+the\s+update\s+of\s+ConfigMap\s+report\s+as\s+one\s+create\s+event`,
		`the event handler of RunGreeter starts \S+ late`, `gets\s+LimitRange\s+memory\s+as\s+part\s+of\s+its\s+initial\s+list`,
		`a controller of plain informers starts \S+ late`, `never\s+hears\s+of\s+PodTemplate\s+job`)
	if again, _ := search().expect(exitFailed); again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
	ids := regexp.MustCompile(`--replay (\w+)`).FindAllStringSubmatch(text, -1)
	replay := func() testRun { return vmreplayTest(t, suiteFixture, "--replay", ids[0][1]) }
	replay().expect(exitFailed, `1 finding failed again`)
	vmreplay(t, suiteFixture, "show", ids[0][1]).expect(exitFailed, `! fault: starts \S+ late`)
	replay().with("FIXED=1").expect(exitOK, `no longer fails`)
	search().with("FIXED=1").expect(exitOK, `nothing was found`)
}

package suitetest

import (
	"regexp"
	"testing"
)

func TestARelistShowsAControllerThatNeedsEveryEvent(t *testing.T) {
	const pkg = "./testdata/relists"
	search := func() testRun { return prebuilt(t, suiteFixture, pkg, "--budget=40") }
	text, _ := search().expect(exitFailed, `2 new findings`, `^1\. .*bug of the controller`, `^2\. .*bug of the controller`, `the client\s+relists`,
		`publishers.go:37 in Publisher.Reconcile`, `publishers.go:52 in SetupRoster`, `relies\s+on\s+seeing\s+each\s+change`)
	if again, _ := search().expect(exitFailed); again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
	for _, match := range regexp.MustCompile(`--replay (\w+)`).FindAllStringSubmatch(text, -1) {
		replay := func() testRun { return vmreplayTest(t, suiteFixture, "--replay", match[1]) }
		replay().expect(exitFailed, `1 finding failed again`)
		replay().with("FIXED=1").expect(exitOK, `no longer fails`)
	}
	search().with("FIXED=1").expect(exitOK, `nothing was found`)
}

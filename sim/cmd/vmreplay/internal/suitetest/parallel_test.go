package suitetest

import (
	"os"
	"regexp"
	"testing"
)

func TestParallelTestsDisturbEachOther(t *testing.T) {
	const pkg = "./testdata/parallel"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(goroutinesFixture)); err != nil {
		t.Fatal(err)
	}
	const head = `"TestHosts/host\d+/find" fails +race of the test +(\w+)`
	text, _ := vmreplayTest(t, dir, "--budget=16", pkg).expect(exitFailed, head,
		`"TestHosts/host17/remove" runs in parallel`, `"TestHosts/host\d+/add" runs first`, `the test passes without\s+"TestHosts/host17/remove"$`,
		`"TestOrder" fails`, `"TestOrder/group/a" runs first\n +"TestOrder/group/b" runs first\n +the test stalls`, `2 new findings`)
	expectReleasedIDs(t, "parallel tests", text)
	expectJudgedTests(t, "parallel tests", text)
	again, _ := vmreplayTest(t, dir, "--budget=16", "--jobs=1", pkg).expect(exitFailed)
	if again != text {
		t.Errorf("two searches differ:\n%s%s", text, again)
	}
	if t.Failed() {
		return
	}
	id := regexp.MustCompile(head).FindStringSubmatch(text)[1]
	vmreplayTest(t, dir, "--replay", id).expect(exitFailed, `the host is gone`)
	vmreplayTest(t, dir, "--replay", id).with("FIXED=1").expect(exitOK, id+` no longer fails`)
	vmreplayTest(t, dir, "--budget=16", "-parallel=1", "-run=Hosts", pkg).expect(exitOK, `nothing was found`)
}

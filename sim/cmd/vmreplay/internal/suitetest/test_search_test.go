package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/cmd/vmreplay/internal/clitest"
)

func TestSuiteFindingsAreReportedAndKept(t *testing.T) {
	const pkg, focus = "./testdata/races", "-ginkgo.focus=may read"
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(suiteFixture)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	run := func(args ...string) testRun { return vmreplayTest(t, dir, args...) }
	search := func(args ...string) testRun { return run(append(args, pkg, "./lifetime", focus, "--budget", "4")...) }
	rerun := func(flags ...string) testRun { return prebuilt(t, dir, pkg, flags...) }
	write := func(path, text string) { os.WriteFile(path, []byte(text), 0o666) }
	expectCall := func(args string, code int, want string) {
		t.Helper()
		vmreplay(t, dir, strings.Fields(args)...).expect(code, regexp.QuoteMeta(want))
	}

	text, _ := search("--report", "junit=r.xml,html=r.html,github").expect(exitFailed, `^vmreplay: \d+s: found \w{8}, race of the test`, `first the test gets RoleBinding`,
		`^ +Evidence \w`, `it also fails "An account may read`, `^::error file=testdata/races/accounts_test.go,line=`, `1 new finding, 0 known$`, `^not tried .*1 package of ordinary tests$`)
	id := regexp.MustCompile(`--replay (\w+)`).FindStringSubmatch(text)[1]
	file := filepath.Join(pkg, "testdata/vmreplay", id+".yaml")
	if _, err := os.Stat(file); err == nil || !strings.Contains(contentOf(t, "r.xml"), `failures="1"`) || !strings.Contains(contentOf(t, "r.html"), "race of the test") {
		t.Errorf("want both reports with the finding, and no file without --save: %v", err)
	}
	if again, _ := search("--jobs", "1").expect(exitFailed); again != text {
		t.Errorf("two searches differ:%s%s", text, again)
	}

	schema, _ := vmreplay(t, dir, "schema", "explore").expect(exitOK)
	for _, shard := range []string{"1", "2"} {
		out, _ := rerun(focus, "--budget=4", "--shard="+shard+"/2", "--format=json", "--fail-on=controller").expect(exitOK)
		write(shard+".json", out)
		if err := clitest.FitsSchema([]byte(schema), []byte(out)); err != nil {
			t.Error(err)
		}
	}
	expectCall("merge 1.json", 2, "found only shards 1")
	expectCall("merge 2.json 1.json", exitFailed, "4 schedules of 2 tests")
	expectCall("merge 1.json 2.json --format sarif --fail-on code", exitOK, `"ruleId": "`+id)
	expectCall("merge 1.json 2.json --format summary --baseline known.yaml --update-baseline", exitOK, "(race of the test, `"+id)

	run("--save", "--replay", id).expect(exitFailed, `\[FAILED\]`, `wrote `+file)
	expectCall("validate "+pkg, 2, "there is no scenario in this folder")
	run(pkg).expect(exitFailed, `^ok `, `saved in `+file, `1 finding failed again, 0 known`)
	rerun("--baseline=known.yaml", focus).expect(exitOK, `^known +`+id)
	rerun("-ginkgo.focus=region").expect(exitOK, `the filters leave out 1 saved finding`)
	rerun().with("FIXED=read").expect(exitOK, id+` no longer fails: the saved schedule passes, and \d+ similar`)
	rerun("-ginkgo.focus=nothing", "--budget=1").expect(2, `expected a test to search, found none that -ginkgo.focus='nothing' selects`)

	saved := contentOf(t, file)
	write(file, saved+"accepted: next week\n")
	run("--budget=1", "--", "sh", "-c", "go test "+pkg+" -ginkgo.focus=may.read").expect(exitOK, `0 new findings, 1 known`)
	renamed := strings.NewReplacer("may read", "might read", "TestAccounts", "TestFormerName").Replace(saved)
	write(file, renamed)
	rerun(focus).expect(exitFailed, id+` follows the renamed test "An account might read`, `1 finding failed again`)
	rerun("-ginkgo.focus=region").expect(exitOK, `the filters leave out 1 saved finding`)
	expectCall("run "+file, exitFailed, "follows the renamed test")
	write(file, strings.ReplaceAll(renamed, "RoleBinding", "Job"))
	rerun("--strict", focus).expect(exitFailed, id+` was not replayed, because "An account might read \w+" is gone`, `1 saved finding could not be replayed`)
	write(file, saved+"acepted: x\n")
	rerun(focus).expect(2, `^`+file+`:\d+:1: .*acepted`)
}

func TestSearchFailsIfAWrappedBuildDoes(t *testing.T) {
	vmreplayTest(t, suiteFixture, "--budget=1", "--", "sh", "-c", "go test ./testdata/races -ginkgo.focus=region && go test ./missing").
		with("FIXED=all").expect(exitBadInput, `the tests do not build`)
}

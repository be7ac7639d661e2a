package suitetest

import (
	"os"
	"path/filepath"
	"testing"
)

const declaredSpecs = "./testdata/declared"

func TestOnlyTheProcessSaysWhatWasListed(t *testing.T) {
	writePrebuilt(t, suiteFixture, declaredSpecs)
	for _, c := range []struct {
		flag, variable string
		code           int
		headline       string
	}{
		{"-ginkgo.dry-run=false", "FAILS=specs", exitFailed, "1 passed, 3 failed, 1 skipped$"},
		{"-test.list=", "FAILS=specs", exitFailed, "1 passed, 3 failed, 1 skipped$"},
		{"-ginkgo.dry-run", "FAILS=test", exitFailed, "0 passed, 1 failed, 1 skipped, 3 only listed by a dry run$"},
		{"-ginkgo.dry-run", "FAILS=specs", exitOK, "1 passed, 0 failed, 1 skipped, 3 only listed by a dry run$"},
		{"-test.list=.", "FAILS=test", exitOK, "0 passed, 0 failed, 0 skipped$"},
		{"-test.v", "PREVIEW=1", exitOK, "4 passed, 0 failed, 1 skipped$"},
	} {
		const script = `cd testdata/declared && "$0" "$1" | cat`
		vmreplayTest(t, suiteFixture, "--", "sh", "-c", script, suiteBinary(t, suiteFixture, declaredSpecs), c.flag).with(c.variable).expect(c.code, c.headline)
	}
	prebuilt(t, suiteFixture, declaredSpecs, "--strict", "-ginkgo.dry-run=false").expect(exitOK)
	prebuilt(t, suiteFixture, declaredSpecs, "--strict", "-ginkgo.dry-run", "-test.run=Specs").expect(exitFailed, "expected a test to run")
}

func TestShardsLoseNoSpecThatATestDeclares(t *testing.T) {
	writePrebuilt(t, suiteFixture, declaredSpecs)
	merge := func(variables ...string) testRun {
		out := t.TempDir()
		for _, shard := range []string{"1/2", "2/2"} {
			_ = prebuilt(t, suiteFixture, declaredSpecs, "--divide=./...", "--shard="+shard, "--out="+out).with(variables...).Run() // merge has the verdict
		}
		return vmreplay(t, out, "merge", ".")
	}
	merge("PREVIEW=1").expect(exitOK, `^2 shards: 4 passed, 0 failed, 1 skipped`)
	merge("FAILS=specs").expect(exitFailed, `^2 shards: 1 passed, 3 failed`)
	merge("DECLARED_BY=another test").expect(exitInconclusive, `in no shard: .*declared_test.go.*--undivided`)
}

func TestAnIdleShardDoesNotAlarmTheGinkgoCommand(t *testing.T) {
	dir := moduleWithTests(t, map[string]string{"sound": ""})
	const script = `go test -c ./sound && ! ./sound.test 2>&1 | grep "no tests to run"`
	out, _ := runShards(t, []int{exitOK, exitOK, exitOK}, func(flags ...string) testRun {
		return vmreplayTest(t, dir, append(flags, "--simulate", "--", "sh", "-c", script)...)
	})
	vmreplay(t, out, "merge", ".").expect(exitOK)
}

func TestASavedFindingIsReplayedOrNamed(t *testing.T) {
	dir := ordinaryModule(t)
	vmreplayTest(t, dir, "--budget=20", "--save", "./ordinary", "-run=HopesForTheWorker").expect(exitFailed, `1 new finding`)
	plain := func(flag string) testRun {
		return vmreplayTest(t, dir, "--simulate", flag, "./ordinary", "-run=HopesForTheWorker")
	}
	plain("-list=").expect(exitFailed, `saved in`, `^vmreplay: failed: 1 saved finding, see above\n\z`)

	saved := filepath.Join(dir, "ordinary/testdata/vmreplay")
	moved := filepath.Join(dir, "ordinary/testdata/old")
	os.Rename(saved, moved)
	const note = `ordinary/testdata/.*\.yaml\s+was\s+not\s+replayed`
	plain("--strict=false").expect(exitInconclusive, note, `^vmreplay: no verdict`)
	os.Mkdir(saved, 0o777)
	os.Rename(moved, filepath.Join(saved, "old"))
	plain("--strict").expect(exitFailed, note)
}

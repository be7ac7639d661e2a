package suitetest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestLastingStallsAreDecidedAndAReplayFinishesThem(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(goroutinesFixture)); err != nil {
		t.Fatal(err)
	}
	const ticks = `"TestCountsTicks" fails +race of the test +(\w+)`
	text, _ := vmreplayTest(t, dir, "--budget=16", "--fail-on=code", "--save", "./testdata/lasting").expect(exitOK, ticks)
	expectJudgedTests(t, "lasting stalls", text)
	if t.Failed() {
		return
	}
	id := regexp.MustCompile(ticks).FindStringSubmatch(text)[1]

	const provisional = "0badcafe"
	folder := filepath.Join(dir, "testdata/lasting/testdata")
	cutShort := strings.NewReplacer(id, provisional, "class: test", "class: undecided", "observed:\n", "observed:\n  unfinished: true\n")
	write(t, dir, map[string]string{"unfinished.yaml": cutShort.Replace(contentOf(t, filepath.Join(folder, "vmreplay", id+".yaml")))})
	os.RemoveAll(folder)
	vmreplayTest(t, dir, "--replay", "unfinished.yaml").expect(exitFailed, `finishing the analysis`, ticks, `has the ID `+id)
	_, progress := vmreplayTest(t, dir, "--replay", provisional).expect(exitFailed, ticks, `--replay `+id)
	if strings.Contains(progress, "finishing") {
		t.Errorf("want the stored analysis, got\n%s", progress)
	}
}

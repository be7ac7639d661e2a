package suitetest

import (
	"strings"
	"testing"
)

func TestShowPrintsTheObjectsOfATest(t *testing.T) {
	trace := prebuilt(t, suiteFixture, troubles, "-test.run=Rotation").printedTrace(exitFailed)
	show := func(flags ...string) testRun {
		return vmreplay(t, suiteFixture, append([]string{"show", trace, "--test=expires"}, flags...)...)
	}
	objects := []string{"--object=secret login", "--object=passes", "--object=cm"}
	first, _ := show(objects...).expect(exitOK,
		`before this test: created by test at .*`+troubleLine(t, "objects_test.go", "sets up here"),
		`step \d+: changed by test at .*`+troubleLine(t, "objects_test.go", "rotates here")+`.*\n# +data.password: \(hidden\) -> \(hidden, value 2\)`,
		`changed by controller pass at controller/controller.go:\d+.*\n# +status.phase: none -> Valid`,
		`untouched: "true"`, `<img src=x`)
	if second, _ := show(objects...).expect(exitOK); second != first {
		t.Errorf("two runs differ:\n%s\n%s", first, second)
	}
	steps, _ := show().expect(exitFailed, `data.old: none -> \(hidden\)`)
	for _, unwanted := range []string{"hunter", "aHVudGVy", "\x1b", "\x7f", "\u202e"} { // the second is the first in base64
		if strings.Contains(first+steps, unwanted) {
			t.Errorf("the output has %q:\n%s\n%s", unwanted, first, steps)
		}
	}
	show("--object=Pass", "--at=1").expect(exitBadInput, `no such object at .*: Pass default/one is created at`)
}

func TestShowPrintsTheObjectsOfAFinding(t *testing.T) {
	on := onStaleList(t)
	tokens, _ := on("show", "--object=secrets").expect(exitOK, `created by controller token at testdata/races/accounts.go:\d+`)
	if n := strings.Count(tokens, "\nkind: Secret\n"); n != 2 {
		t.Errorf("want the two tokens that fail the test, got %d:\n%s", n, tokens)
	}
	on("show", "--at=1").expect(exitBadInput, `expected --object too`)
}

package testlog

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func read(t *testing.T, text string) *TestLog {
	t.Helper()
	var l TestLog
	if err := l.Add("ci.log", strings.NewReader(text)); err != nil {
		t.Fatal(err)
	}
	return &l
}

// described has one line for each failure.
func described(l *TestLog) (all []string) {
	for _, f := range l.Failures {
		text := []string{"test", "spec", "set-up"}[f.Kind] + " " + f.Name + " in " + f.Package + " " + f.Seed
		if f.TimedOut {
			text += " timed out"
		}
		for _, m := range f.Messages {
			text += fmt.Sprintf(" | %v %s %v", m.Place, m.Text, m.Stack)
		}
		all = append(all, strings.ReplaceAll(strings.Join(strings.Fields(text), " "), " []", ""))
	}
	return all
}

const ginkgoLog = `=== RUN   TestShop
Running Suite: Shop - /ci/shop
Random Seed: 77 - will randomize all specs
------------------------------
S [SKIPPED] [0.001 seconds]
A cart [It] is skipped
/ci/shop/a_test.go:5

  [SKIPPED] not today
  In [It] at: /ci/shop/a_test.go:6 @ 05/01/26 00:00:00
------------------------------
• [FAILED] [0.500 seconds]
A cart [BeforeEach] when full is paid [slow, db]
  [BeforeEach] /ci/shop/a_test.go:10
  [It] /ci/shop/a_test.go:20

  Timeline >>
  [FAILED] in [BeforeEach] - /ci/util/u.go:7 @ 05/01/26 00:00:00
  << Timeline

  [FAILED] Expected
      <bool>: false
  In [BeforeEach] at: /ci/util/u.go:7 @ 05/01/26 00:00:00

  Full Stack Trace
    example.com/util.Wait(...)
    	/ci/util/u.go:7
    example.com/shop.init.func1()
    	/ci/shop/a_test.go:11 +0x1f
------------------------------
Summarizing 1 Failure:
  [FAIL] A cart [BeforeEach] when full is paid [slow, db]
  /ci/util/u.go:7
FAIL! -- 0 Passed | 1 Failed | 0 Pending | 1 Skipped
--- FAIL: TestShop (1.00s)
FAIL	example.com/shop	1.0s
`

var textLogs = []struct {
	name, log string
	want      []string
}{
	{"ginkgo", ginkgoLog, []string{"spec A cart when full is paid [slow, db] in /ci/shop 77 | /ci/util/u.go:7 Expected <bool>: false [/ci/util/u.go:7 /ci/shop/a_test.go:11]"}},
	{"ginkgo -vv", `  > Enter [It] is paid - /ci/a_test.go:20 @ 05/01/26
  [FAILED] no money
  In [It] at: /ci/a_test.go:21 @ 05/01/26
• [FAILED] [0.500 seconds]
A cart [slow]
/ci/a_test.go:3
  [It] is paid [db]
  /ci/a_test.go:20
------------------------------
Summarizing 1 Failure:
  [FAIL] A cart [It] is paid [slow, db]
  /ci/a_test.go:21`, []string{"spec A cart is paid in | /ci/a_test.go:21 no money"}},
	{"summary", `[5] Shop - 3/3 specs
  [TIMEDOUT] TOP-LEVEL [AfterEach] A cart waits
  C:\ci\a_test.go:4
  [INTERRUPTED] A cart [It] is cut short
  /ci/a_test.go:5
  [FAIL] [AfterSuite]
  /ci/a_test.go:6`, []string{"spec A cart waits in 5 timed out | C:/ci/a_test.go:4", "set-up AfterSuite in 5 | /ci/a_test.go:6"}},
	{"panicked spec", `• [PANICKED] [0.1 seconds]
A cart [It] is paid
/ci/a_test.go:20
  [PANICKED] Test Panicked
  ::error file=/go/runtime/panic.go,line=262::It 05/01/26
  nil map
  Full Stack Trace
    shop.init.func1()
    	/ci/a_test.go:22 +0x1f`, []string{"spec A cart is paid in | /go/runtime/panic.go:262 nil map [/ci/a_test.go:22]"}},
	{"flake attempts", `↺ [FLAKEY TEST - TOOK 2 ATTEMPTS TO PASS] [0.1 seconds]
A cart is paid
/ci/a_test.go:20
  Timeline >>
  [FAILED] in [It] - /ci/a_test.go:21 @ 05/01/26`, []string{"spec A cart is paid in | /ci/a_test.go:21"}},
	{"issue", "It fails in \"Shop Suite: [It] A cart is paid\" again:\n```\n{no money failed [FAILED] no money\nIn [It] at: /ci/a_test.go:21 @ 05/01/26\n}\n```",
		[]string{"spec A cart is paid in | /ci/a_test.go:21 no money"}},
	{"no name", "[FAILED] no money\nIn [It] at: /ci/a_test.go:21", []string{"spec in | /ci/a_test.go:21 no money"}},
	{"subtests", `--- FAIL: TestCart (1.00s)
    --- FAIL: TestCart/is_paid (1.00s)
        a_test.go:9: no money
    a_test.go:12: cleaning up
FAIL	example.com/shop	1.0s
--- FAIL: TestCart (1.00s)
    b_test.go:3: other
FAIL	example.com/mall	1.0s`, []string{"test TestCart/is_paid in example.com/shop | a_test.go:9 no money", "test TestCart in example.com/mall | b_test.go:3 other"}},
	{"parallel testify", `=== RUN   TestA
=== PAUSE TestA
=== RUN   TestB
=== CONT  TestA
    u.go:7:
        	Error Trace:	/ci/u.go:7
        	            				/ci/a_test.go:9
        	Error:      	Should be true
=== NAME  TestB
    a_test.go:30: fine
--- FAIL: TestA (1.00s)
--- PASS: TestB (1.00s)`, []string{"test TestA in | u.go:7 Error: Should be true [/ci/u.go:7 /ci/a_test.go:9]"}},
	{"testify alone", "Error Trace: /ci/a_test.go:9\nError: Should be true\nTest: TestA", []string{"test TestA in | :0 Error: Should be true [/ci/a_test.go:9]"}},
	{"gotestsum", `=== FAIL: shop TestA/b (re-run 1) (1.00s)
    a_test.go:9: no money
    --- FAIL: TestA/b (1.00s)
=== FAIL: shop TestA (1.00s)
DONE 3 tests, 2 failures in 1s`, []string{"test TestA/b in shop | a_test.go:9 no money"}},
	{"panicked test", `--- FAIL: TestA (1.00s)
panic: nil map [recovered, repanicked]
goroutine 7 [running]:
shop.TestA()
	/ci/a_test.go:9 +0x1f
created by testing.(*T).Run
	/go/testing.go:1 +0x1`, []string{"test TestA in | :0 panic: nil map [/ci/a_test.go:9]"}},
	{"timeout", "panic: test timed out after 10m0s\n\trunning tests:\n\t\tTestA (9m1s)", []string{"test TestA in timed out"}},
}

func TestTextWithThePrefixesOfCI(t *testing.T) {
	for _, c := range textLogs {
		for _, format := range []string{
			"%s\n", "\x1b[1m%s\x1b[0m\r\n", "> %s\n", "2026-05-01T12:00:00.1234567Z %s\n", "unit (1.37)\tRun tests\t2026-05-01T12:00:00.1Z ^[[1m%s^[[0m\n",
			"2026-05-01T12:00:00.123456Z 01O \x1b[0K%s\n", "[2026-05-01 12:00:00] %s\n",
		} {
			log := ""
			for line := range strings.SplitSeq(c.log, "\n") {
				log += fmt.Sprintf(format, line)
			}
			if diff := cmp.Diff(c.want, described(read(t, log))); diff != "" {
				t.Errorf("%s as %q: %s", c.name, format, diff)
				break
			}
		}
	}
}

func TestJSONKeepsPackagesApart(t *testing.T) {
	var log strings.Builder
	out := json.NewEncoder(&log)
	for line := range strings.Lines(ginkgoLog) {
		out.Encode(event{"output", "shop", "TestShop", strings.TrimSuffix(line, "\n")})
		out.Encode(event{"output", "mall", "TestB", "    b_test.go:3: “other”\n"})
		out.Encode(event{"output", "shop", "TestShop", "\n"})
	}
	out.Encode(event{"fail", "mall", "TestB", ""})
	want := []string{strings.Replace(textLogs[0].want[0], "in /ci/shop", "in shop", 1), `test TestB in mall | b_test.go:3 "other"`}
	if diff := cmp.Diff(want, described(read(t, log.String()))); diff != "" {
		t.Error(diff)
	}
}

func TestJUnit(t *testing.T) {
	const file = `<?xml version="1.0"?><testsuites>
<testsuite name="Shop" package="/ci/shop"><properties><property name="RandomSeed" value="77"/></properties>
<testcase name="[It] passes"/><testcase name="[It] is cut short"><error type="interrupted"/></testcase>
<testcase name="[It] A &lt;cart&gt; [slow]"><failure type="failed">[FAILED] no money&#xA;In [It] at: /ci/a_test.go:21 @ 05/01/26</failure></testcase></testsuite>
<testsuite name="example.com/a"><testcase name="TestA/b"><failure><![CDATA[    a_test.go:9: ` + "\x1b[1m" + `red]]></failure></testcase>
<testcase name="TestA"><failure/></testcase>
<testcase name="TestB"><failure>=== RUN   TestB&#xA;    b_test.go:3: other&#xA;--- FAIL: TestB (1.00s)</failure></testcase></testsuite></testsuites>`
	want := []string{"spec A <cart> [slow] in /ci/shop 77 | /ci/a_test.go:21 no money", "test TestA/b in example.com/a | a_test.go:9 red", "test TestB in example.com/a | b_test.go:3 other"}
	for _, text := range []string{file, file[:len(file)-20]} {
		if diff := cmp.Diff(want, described(read(t, text))); diff != "" {
			t.Error(diff)
		}
	}
	if err := new(TestLog).Add("junit.xml", strings.NewReader(file[:100])); err == nil {
		t.Error("a file that ends before any failure counts as passed")
	}
}

func TestLogsWithoutFailures(t *testing.T) {
	for text, want := range map[string]TestLog{
		"ok  \texample.com/a\t0.1s":                    {HasTests: true},
		"a.go:3:1: undefined\nFAIL\ta [build failed]":  {HasTests: true, Unbuilt: "a"},
		"```\n--- PASS: TestA (0.00s)\n```":            {HasTests: true, HasOtherText: true},
		"main.go:3: [FAILED] login\npanic: nil map\n":  {HasOtherText: true},
		"[FAIL] probe\nRandom Seed: 3\n[It] is broken": {HasOtherText: true},
	} {
		if diff := cmp.Diff(&want, read(t, text), cmpopts.IgnoreUnexported(TestLog{})); diff != "" {
			t.Errorf("%q: %s", text, diff)
		}
	}
}

func TestALongLogKeepsLittle(t *testing.T) {
	var log strings.Builder
	log.WriteString("=== RUN   TestA\n    a.go:1: " + strings.Repeat("x", 3<<20) + "\n")
	for i := range 1000 {
		fmt.Fprintf(&log, "    a.go:%d: step\n", i)
	}
	got := read(t, log.String()+"    a_test.go:9: no money\n"+strings.Repeat("        dump\n", 1000)+"--- FAIL: TestA (1s)").Failures[0].Messages
	if last := got[len(got)-1]; len(got) > maxMessages || last.Place.File != "a_test.go" || len(last.Text) > 2*maxText {
		t.Errorf("%d messages, the last at %v with %d bytes", len(got), last.Place, len(last.Text))
	}
}

// An excerpt may start and end at any line.
func TestExcerptsNameNoOtherSpec(t *testing.T) {
	lines := strings.SplitAfter(ginkgoLog, "\n")
	for from := range lines {
		for to := from; to <= len(lines); to++ {
			for _, f := range read(t, strings.Join(lines[from:to], "")).Failures {
				if f.Name != "" && f.Name != "TestShop" && f.Name != "A cart when full is paid [slow, db]" {
					t.Fatalf("lines %d to %d: %q", from, to, f.Name)
				}
			}
		}
	}
}

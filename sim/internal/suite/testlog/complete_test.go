package testlog

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

const fixtures = "../../../../fixtures/examples/"

func openCheckout(t *testing.T, dir string) *Modules {
	t.Helper()
	checkout, err := OpenModules(dir)
	if err != nil {
		t.Fatal(err)
	}
	return checkout
}

// readingOf describes what a report says about a checkout. "operator" stands for an operator's bug report.
func readingOf(t *testing.T, checkout *Modules, file, stdin string) string {
	t.Helper()
	in := &bugreport.ReportFiles{Paths: []string{file}, Options: bugreport.Options{Stdin: strings.NewReader(stdin)}}
	defer in.Close()
	var log TestLog
	if err := in.Preview(log.Add); err != nil {
		t.Fatal(err)
	}
	log.Complete(checkout)
	report, err := in.Report()
	switch {
	case err != nil:
		t.Fatal(err)
	case len(log.Failures) == 0 && !log.HasTests, (len(log.Failures) == 0 || log.IsUncertain()) && log.MayBeAboutOperator(report):
		return "operator"
	case len(log.Failures) != 1:
		return fmt.Sprintf("%d failures in %q", len(log.Failures), log.FailedPackage)
	}
	found, err := checkout.Find(log.Failures[0], "")
	if err != nil {
		return err.Error()
	}
	text := ""
	for _, test := range found {
		text += fmt.Sprintf("%s: %s | ", test.Dir, test.Name)
	}
	for _, a := range found[0].Assertions() {
		for _, line := range a.Lines {
			text += fmt.Sprintf("%d ", line.Number)
		}
		if a.HasMoved {
			text += "moved "
		}
		text += fmt.Sprintf("%.9s | ", strings.Join(strings.Fields(a.Text), " "))
	}
	return text + found[0].Reading()
}

// The files of testdata have the shapes of public issues, and the names and lines of fixtures/examples/suite.
func TestPastedReports(t *testing.T) {
	const account, parallel = "testdata/races: An account ", "testdata/lookalikes: TestParallel"
	const pods = account + "may read pods | "
	readings := map[string]string{
		"eventually-with-t.log":     parallel + "Orders/waits_for_the_first_(of_2) | 22 Error: Sh | the output of a failed test",
		"extra-data-race.log":       parallel + "Neighbour | a report of the race detector",
		"extra-linked-line.md":      pods + "36 Expected  | a message at",
		"extra-name-in-sentence.md": pods + "36 Expected  | a test's name at",
		"extra-title-words.md":      pods + "36 Expected  | a test's name at",
		"ginkgo-v1.log":             "testdata/races: TestAccounts | the output of a failed test",
		"go-name-in-prose.md":       parallel + "Neighbour | 33 Timed out | a test's name at",
		"goroutine-panic.md":        account + "can move to another team | 48 panic: as | a panic at",
		"name-only-go.md":           parallel + "Orders/waits_for_the_end | only a test's name",
		"name-only-inline.md":       pods + "only a test's name",
		"name-only.md":              pods + "only a test's name",
		"no-closing-line.md":        account + "gets the pull secret of its registry | 22 Timed out | a message at",
		"package-only.md":           `0 failures in "example.com/suite/testdata/races"`,
		"two-blocks.md":             pods + "36 Expected  | the output of a failed test",
	}
	checkout := openCheckout(t, fixtures+"suite")
	for file, want := range readings {
		if got := readingOf(t, checkout, "testdata/"+file, ""); !strings.Contains(got, want) {
			t.Errorf("%s:\n got %s\nwant %s", file, got, want)
		}
	}
}

func TestBugReportsStayThoseOfAnOperator(t *testing.T) {
	files, _ := filepath.Glob(fixtures + "reports/[a-z]*.md")
	if len(files) == 0 {
		t.Fatal("no reports")
	}
	for _, dir := range []string{"operator", "webapp", "suite"} {
		checkout := openCheckout(t, fixtures+dir)
		for _, file := range files {
			if got := readingOf(t, checkout, file, ""); got != "operator" {
				t.Errorf("%s in %s: %s", file, dir, got)
			}
		}
	}
}

var mentionedModule = fstest.MapFS{
	"go.mod": {Data: []byte("module example.com/m")},
	"shop/a_test.go": {Data: []byte(`package shop
var _ = Describe("A cart", func() {
	It("is paid in full", func() {
		Eventually(func(g Gomega) {
			g.Expect(paid).To(BeTrue())
		}).Should(Succeed())
	})
	It("is paid in full twice", func() { go pay() })
	It("works", func() { Expect(1).To(Equal(1)) })
})
func TestShop(t *testing.T) { RunSpecs(t, "Shop") }
func TestRun(t *testing.T) {
	t.Log("step")
	t.Fatal("late")
}
func TestEmptyCart(t *testing.T) { helper(t) }
func helper(t *testing.T) { t.Fatal("late") }`)},
	"mall/b_test.go": {Data: []byte("package mall\nfunc TestEmptyCart(t *testing.T) {}")},
}

func manySubtests() string {
	var text strings.Builder
	for line := range 100 {
		for i := range 10 {
			fmt.Fprintf(&text, "TestEmptyCart/%d_%d ", line, i)
		}
		text.WriteString("\n")
	}
	return text.String()
}

func TestNamesAndLinesInIssues(t *testing.T) {
	dir := t.TempDir()
	os.CopyFS(dir, mentionedModule)
	checkout := openCheckout(t, dir)
	block := func(text string) string { return "\n```\n" + text + "\n```\n" }
	const (
		paid     = "shop: A cart is paid in full | "
		bare     = "cannot find the volume of the pod"
		inWorks  = "[FAILED] no\nIn [It] at: /ci/shop/a_test.go:9"
		unclosed = "[FAILED] Timed out\nThe function passed to Eventually failed at /ci/shop/a_test.go:5 with:"
		crash    = "panic: no\n\ngoroutine 7 [running]:\nshop.pay()\n\t/ci/shop/pay.go:3 +0x1\n"
		creator  = "created by shop.init.func1\n\t/ci/shop/a_test.go:8 +0x1"
	)
	for _, c := range []struct{ report, want string }{
		// Only a name.
		{"TestRun", "shop: TestRun | only"},
		{"TestRuns", "names are:\n  \"TestRun\""},
		{"works", "shop: works | only"},
		{"Flaky: A cart is paid in full twice, again", "full twice | only"},
		{"Red:" + block("A cart is paid in full"), paid + "only"},
		{"A cart [It] is paid in full is flaky", paid + "only"},
		{"Red: `A cart [It] was paid in full`", "names are:\n  \"A cart is paid in full\""},
		{"It is red (see TestRun/a_(b)).", "shop: TestRun/a_(b) | only"},
		{"See `TestRun/is_`Ready`_now`", "shop: TestRun/is_`Ready`_now | only"},
		{"# TestEmptyCart" + block("example.com/m/mall: TestEmptyCart"), "mall: TestEmptyCart | only"},
		{"# TestRun" + block("FAIL\texample.com/m/shop\t1.0s"), "shop: TestRun | only"},
		{"=== RUN   TestEmptyCart\n--- PASS: TestEmptyCart (0.00s)", "0 failures"},

		// Encodings and sizes.
		{"", "operator"},
		{"\ufeff\x1b[31mTestRun\x1b[0m\r\n\r\n", "shop: TestRun | only"},
		{strings.ReplaceAll("TestRun"+block("a_test.go:14: late"), "\n", "\r\n"), "shop: TestRun | 14 late"},
		{manySubtests(), "500 failures"},

		// A name and a line.
		{"# Flaky: A cart is paid in full" + block(inWorks), paid + "9 moved no | a test's name at stdin:1"},
		{"# Flaky: is paid in full\n" + inWorks, "shop: is paid in full | 9 moved"},
		{"Unlike A cart is paid in full,\nA cart works is red" + block(inWorks), "A cart works | 9 no"},
		{"Red\nif the bill is paid in full" + block(inWorks), "A cart works | 9 no"},
		{"A cart is paid in full\n• [0.1 seconds]\n" + inWorks, "A cart works | 9 no"},
		{"# Red [It] A cart works" + block(inWorks+"\n[FAIL] A cart [It] works\n/ci/shop/a_test.go:9"), "shop: A cart works | 9 no"},
		{"TestEmptyCart" + block("a_test.go:14: late"), "shop: TestEmptyCart | 14 moved"},
		{"TestEmptyCart" + block("a_test.go:17: late"), "shop: TestEmptyCart | 17 late"},
		{"=== RUN   TestRun\n    a_test.go:14:\n        late", "shop: TestRun | 14 late"},
		{block("• [FAILED] [0.1 seconds]\nA cart [It] is paid in full\n" + unclosed), paid + "4 Timed out"},

		// A panic that was only logged.
		{"panic: no\n    a_test.go:14: late\n--- FAIL: TestRun (1.00s)", "shop: TestRun | 14 late"},

		// Only a line.
		{unclosed, paid + "4 Timed out"},
		{block("    a_test.go:14: late"), "shop: TestRun | 14 late"},
		{"a_test.go:17: late", "name the test with --test"},
		{crash + creator, "full twice | panic: no"},
		{"=== RUN   TestShop\n" + crash + creator, "full twice | panic: no"},

		// Ginkgo v1, and a Go test that does not call RunSpecs.
		{"[Fail] A cart [It] works", "found that of Ginkgo v1"},
		{"[Fail] A cart [It] works\n--- FAIL: TestRun (1.00s)", "shop: TestRun | the output"},
		{"=== RUN   TestRun\n" + crash + creator, "shop: TestRun | panic: no"},

		// Bug reports.
		{"Nothing works.", "operator"},
		{"My TestRun hangs.", "operator"},
		{"The bill is paid in full, but the order hangs.", "operator"},
		{"TestEmptyCart misses this:" + block("cannot find the volume of the pod"), "operator"},
		{"A cart is paid in full, but:\nE0102 15:04:05.000000 1 db.go:42] failed", "operator"},
		{"A cart [It] works misses this:" + block("apiVersion: v1\nkind: Pod\nmetadata: {name: a}"), "operator"},
		{block("cannot check that A cart is paid in full"), "operator"},
		{block("a_test.go:13: step"), "operator"},
		{block("[FAILED] login at main.go:3"), "operator"},
		{block("a_test.go:14: late") + "E0102 15:04:05.000000 1 db.go:42] failed", "operator"},
		{crash, "operator"},
		{block(bare) + block("FAIL\texample.com/m/shop\t1.0s"), "operator"},
		{block(bare) + block("a_test.go:14: late"), "operator"},
		{"`A cart [It] works` misses this:" + block(bare), "operator"},
		{block("make: the target has failed\nFAIL\texample.com/a\t0.1s"), "0 failures"},
	} {
		if got := readingOf(t, checkout, "-", c.report); !strings.Contains(got, c.want) {
			t.Errorf("%q:\n got %s\nwant %s", c.report, got, c.want)
		}
	}
}

func TestAMentionChoosesAmongComputedContainers(t *testing.T) {
	test := LocatedTest{LoggedFailure: LoggedFailure{Kind: Spec, Name: "A cart works", mention: reportLine{text: "Flaky: v2 A cart [It] works"}}}
	if got, err := test.Among([]string{"A cart works", "v1 A cart works", "v2 A cart works"}); got != "v2 A cart works" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestAVerdictAfterGinkgoV1IsMarkedInItsPackageOnly(t *testing.T) {
	all := read(t, "• Failure [0.2 seconds]\n--- FAIL: TestA (1.00s)\nFAIL\texample.com/a\t1.0s\n--- FAIL: TestB (1.00s)").Failures
	if len(all) != 2 || !all[0].HasGinkgoV1 || all[1].HasGinkgoV1 {
		t.Errorf("got %+v", all)
	}
}

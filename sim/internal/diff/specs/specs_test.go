package specs

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/build/libraries"
	"github.com/vmreplay/vmreplay/sim/internal/diff/effect"
	"github.com/vmreplay/vmreplay/sim/internal/operator/coverage"
	"github.com/vmreplay/vmreplay/sim/internal/operator/revision"
	"github.com/vmreplay/vmreplay/sim/internal/suite/inventory"
	"github.com/vmreplay/vmreplay/sim/internal/suite/launch"
	"github.com/vmreplay/vmreplay/sim/internal/util/verdict"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func write(dir string, files map[string]string) {
	for name, text := range files {
		file := filepath.Join(dir, name)
		must(0, cmp.Or(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)))
	}
}

func commit(t *testing.T, dir string) {
	for _, args := range []string{"init -q", "add .", "-c user.name=test -c user.email=test@example.com commit -qm base"} {
		must(revision.Command(t.Context(), dir, strings.Fields(args)...).Output())
	}
}

// compareWithHead compares a working tree with its last commit.
func compareWithHead(t *testing.T, dir string, o Options) (*effect.Sheet, error) {
	repository := must(revision.Open(t.Context(), dir))
	o.T, o.Root, o.Seed, o.Base = t, repository.Root, 1, must(repository.Copy(t.Context(), must(repository.Resolve(t.Context(), "HEAD"))))
	defer o.Base.Remove()
	sheet := effect.NewSheet(must(coverage.ReadChange(t.Context(), o.Base, o.Root)))
	return sheet, Compare(t.Context(), o, sheet)
}

// answers returns the result of compareWithHead as text.
func answers(t *testing.T, dir string, o Options) (text string, _ error) {
	sheet, err := compareWithHead(t, dir, o)
	for _, e := range sheet.Examples {
		text += fmt.Sprintf("example %s; %s\n%s\n", e.Case.Input().Text, e.Case.Input().Faults, strings.Join(e.Delta.Lines(), "\n"))
	}
	for _, one := range sheet.Tests {
		text += fmt.Sprintf("%s %s; %s%s\n", one.Guard, one.Name, one.Detail, one.Flaky)
	}
	for _, g := range sheet.Gaps {
		text += fmt.Sprintln("gap", g.Text, g.Details, g.Next)
	}
	return text + fmt.Sprintln("missed", len(sheet.Missed())), err
}

func expect(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(text) {
			t.Errorf("nothing matches %s in\n%s", pattern, text)
		}
	}
}

func TestSpecsAreComparedAndJudgedAsGuards(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles controller-runtime with the patched runtime")
	}
	dir := t.TempDir()
	must(0, os.CopyFS(dir, os.DirFS("../../../../fixtures/examples/suite")))
	must(0, os.RemoveAll(filepath.Join(dir, "features")))
	replace := func(name string, pairs ...string) {
		write(dir, map[string]string{name: strings.NewReplacer(pairs...).Replace(string(must(os.ReadFile(filepath.Join(dir, name)))))})
	}
	replace("controller/controller.go", "r.Status().Update(ctx, &pass)", "r.save(ctx, &pass)", "// Setup adds", `func (r *Reconciler) save(ctx context.Context, pass *api.Pass) error {
	if err := r.Status().Update(ctx, pass); err != nil {
		return err // retried
	}
	return nil
}

// Setup adds`)
	replace("controller/suite_test.go", "var _ = Before", "var _ = ReportAfterEach(func(SpecReport) {}) // it runs in a dry run too\nvar _ = Before")
	commit(t, dir)
	replace("controller/controller.go", "Name: pass.Name}", `Name: pass.Name, Labels: map[string]string{"tier": "gold"}}`,
		"return err // retried", "return client.IgnoreNotFound(err)")
	replace("controller/controller_test.go", `	It("stays with`, `	It("has a tier", func() {
		Expect(getSecret()).To(Succeed())
		Expect(secret.Labels).To(HaveKey("tier"))
	})
	It("is hasty", func() {
		Expect(getSecret()).To(Succeed())
		Expect(k8s.Delete(ctx, &secret)).To(Succeed())
		time.Sleep(100 * time.Millisecond)
		Expect(getSecret()).To(Succeed())
	})
	It("is wrong", func() { Expect(pass.Spec.Holder).To(BeEmpty()) })
	It("stays with`)
	write(dir, map[string]string{
		"lifetime/longest.go":      "package lifetime\n\nfunc Longest() int { return 1 }\n",
		"lifetime/longest_test.go": "package lifetime\n\nimport \"testing\"\n\nfunc TestLongest(t *testing.T) { Longest() }\n",
	})
	got := must(answers(t, dir, Options{Jobs: 2}))
	expect(t, got, `^example A pass`, `^\+.*tier: gold`, `^fails-on-base A pass has a tier; controller/controller_test.go:\d+: Expected`,
		`^passes-on-base A pass is hasty; it fails at .*-ginkgo.focus`, `^fails-here A pass is wrong`,
		`^not-built-on-base TestLongest; lifetime/longest_test.go:5:\d+: undefined: Longest`,
		`^missed 1$`) // no spec calls Longest, and a failed request reaches the handler in save
	if again := must(answers(t, dir, Options{Jobs: 1})); again != got {
		t.Errorf("the second run gives\n%s\nand the first\n%s", again, got)
	}
}

func TestSpecsRunIfAHelperCallsRunSpecs(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles Ginkgo with the patched runtime")
	}
	const imports = `package size; import ("testing"; . "github.com/onsi/ginkgo/v2")` + "\n"
	dir := t.TempDir()
	write(dir, map[string]string{
		"go.mod":       string(must(os.ReadFile("../../../../fixtures/examples/suite/go.mod"))),
		"go.sum":       string(must(os.ReadFile("../../../../fixtures/examples/suite/go.sum"))),
		"size/size.go": imports + `func runAll(t *testing.T) { RunSpecs(t, "Size") }`,
	})
	commit(t, dir)
	write(dir, map[string]string{"size/size_test.go": imports + `func TestOther(t *testing.T) {}
func TestAll(t *testing.T) { runAll(t) }
var _ = It("is new", func() {})
`})
	expect(t, must(answers(t, dir, Options{Suites: []string{"./size"}})), `^passes-on-base is new;`)
}

// The module lacks its dependencies, so any build would fail with another message.
func TestTestsThatNeedAClusterAreNotBuilt(t *testing.T) {
	const imports = "package x\nimport (\"testing\"; _ \"example.com/m/core\"; \"" + libraries.Envtest + "\")\nfunc TestAll(t *testing.T) {}\n"
	dir := t.TempDir()
	write(dir, map[string]string{
		"go.mod": "module example.com/m\n", "core/core.go": "package core\nfunc Size() int { return 1 }\n",
		"vmreplay.yaml":  "apiVersion: vmreplay/v1alpha1\nkind: Project\nrealEnvtest: [./real]\n",
		"real/x_test.go": imports, "test/e2e/x_test.go": imports, "other/x_test.go": "//go:build plan9\n\n" + imports,
		"live/x_test.go": "//go:build integration && !unit\n\n" + imports + "var env = envtest.Environment{UseExistingCluster: ptr.To(true)}\n",
	})
	commit(t, dir)
	write(dir, map[string]string{"core/core.go": "package core\nfunc Size() int { return 2 }\n", "smoke/x_test.go": "package x\nfunc TestSmoke(t *testing.T) {}\n"})
	expect(t, must(answers(t, dir, Options{})), `\Anot-run TestSmoke; .*\n.*/live use an existing cluster.*\n.*/real need real envtest.*\n.*/e2e are end-to-end.*\nmissed`)
	expect(t, must(answers(t, dir, Options{Suites: []string{None}})), `\Amissed`)
	_, err := answers(t, dir, Options{Suites: []string{"./core"}})
	expect(t, fmt.Sprint(err), `found no tests at ./core`)
}

func TestEditsCountForTheTestsThatUseThem(t *testing.T) {
	const before = `package x
func helper() { one() }
func TestPlain(t *testing.T) { helper() }
var _ = Describe("all", func() {
	local := func() { two() }
	It("a", func() { local(); f(x, y) })
	Context("inner", func() {
		BeforeEach(func() { three() })
		It("b", func() { helper() })
	})
	DescribeTable("table", func(int) { four() }, Entry("c", 1), Entry("d", 2))
})`
	for _, c := range [][3]string{
		{"f(x, y)", "f( // why\nx, y,\n)", ""}, {"local :=", "unused := 1\nlocal :=", ""}, {"one", "other", "TestPlain b"}, {"two", "other", "a"},
		{"three", "other", "b"}, {"four", "other", "c d"}, {"2)", `3), Entry("e", 4)`, "d e"},
	} {
		head := declarationsIn(map[string][]byte{"x_test.go": []byte(strings.Replace(before, c[0], c[1], 1))})
		markEdits(head, declarationsIn(map[string][]byte{"x_test.go": []byte(before)}))
		var edited []string
		for _, d := range head {
			if d.edit != unedited {
				edited = append(edited, d.title)
			}
		}
		if got := strings.Join(edited, " "); got != c[2] || len(head) < 5 {
			t.Errorf("%q for %q edits %q of %d tests, want %q", c[1], c[0], got, len(head), c[2])
		}
	}
}

func TestBaseRunsWithItsDataAndTheNewTestData(t *testing.T) {
	base, head := t.TempDir(), t.TempDir()
	write(base, map[string]string{"crd/a": "old", "gone/a": "old", "testdata/a": "old"})
	write(head, map[string]string{"crd/a": "new", "added/a": "new", "testdata/a": "new", "bin/a": "ignored", ".git/index": "private"})
	c := &comparison{
		Options: Options{Root: head, Base: &revision.Copy{Dir: base}}, sandbox: &launch.Sandbox{Dir: t.TempDir()}, module: &inventory.SourceModule{Dir: head},
		files: []string{"crd/a", "gone/a", "added/a", "testdata/a"}, code: &coverage.ChangedCode{Tests: []string{"testdata/a"}},
	}
	for side, want := range []string{"old,old,,new,ignored,,", "new,,new,new,ignored,,"} {
		got := ""
		for _, name := range append(c.files, "bin/a", ".git/index") {
			text, _ := os.ReadFile(filepath.Join(must(c.mirror(coverage.Side(side))), name))
			got += string(text) + ","
		}
		if got != want {
			t.Errorf("side %d has %s, want %s", side, got, want)
		}
	}
}

func TestANewTestThatDoesNotRunHasNotPassed(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles with the patched runtime")
	}
	const unclosed = "package main\nimport \"testing\"\nfunc TestNew(t *testing.T) { t.Fail()"
	for file, c := range map[string]struct {
		text string
		want verdict.ItemResult
	}{
		"new_test.go":       {unclosed, verdict.Rejected},
		"smoke/new_test.go": {unclosed + "}", verdict.Unfinished},
	} {
		dir := t.TempDir()
		write(dir, map[string]string{"go.mod": "module operator.example\n\ngo 1.25\n", "main.go": "package main\nfunc main() {}\n"})
		commit(t, dir)
		write(dir, map[string]string{file: c.text})
		tests := must(compareWithHead(t, dir, Options{})).Tests
		if len(tests) != 1 || tests[0].Result != c.want {
			t.Errorf("%s: expected one test with the result %v, found %+v", file, c.want, tests)
		}
	}
}

func TestInitBelongsToTheSetUpOfAGoTest(t *testing.T) {
	declare := func(value string) []*declaration {
		return declarationsIn(map[string][]byte{"a_test.go": []byte("package a\nfunc init() { n = " + value + " }\nfunc TestA(t *testing.T) {}")})
	}
	head := declare("2")
	markEdits(head, declare("1"))
	if head[0].edit != setUpEdited {
		t.Errorf("expected an edited set-up, found %v", head[0].edit)
	}
}

func TestANewTestOfANestedModuleIsListed(t *testing.T) {
	const old = "package api\nfunc TestOld(t *testing.T) {}\n"
	dir := t.TempDir()
	write(dir, map[string]string{"go.mod": "module example.com/m\n", "m.go": "package m\n", "api/go.mod": "module api\n", "api/a_test.go": old})
	commit(t, dir)
	write(dir, map[string]string{"api/a_test.go": old + "func TestNew(t *testing.T) {}\n"})
	expect(t, must(answers(t, dir, Options{})), `\Anot-run TestNew; .*another module: run vmreplay test -C .*api.*\nmissed`)
}

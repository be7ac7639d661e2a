package stocktest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/util/testfiles"
)

// A testPackage is a generated package.
type testPackage struct {
	name, dir string
	input     input
	isBroken  bool
	// variable is NAME=VALUE, if the input is a variable.
	variable string
	// hasDependentTests reports that one Go test declares the specs of another. Shards may then give no verdict.
	hasDependentTests bool
	// testClause is the package clause of its test files.
	testClause string
	// usesMachine reports a test from machineTemplates, whose result the cache may decline.
	usesMachine bool
}

// dice makes the choices for one module.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func pick[T any](d dice, choices ...T) T { return choices[d.IntN(len(choices))] }

// A generator writes the tests of one package from templates, in which these words stand for other code:
//
//	ID       the name of the template's own test or spec, such as T7 or T8Slow
//	RUNS(c)  its body, which logs that name; c is a key of waysToFail
//	HOOK(c)  the body of a set-up or a clean-up, which logs nothing
//	SUB      another subtest
//	SPEC     another spec or container
type generator struct {
	dice
	name string
	// ids counts the names, and sites holds the context of each body.
	ids   int
	sites []string
}

var (
	inProcess = []string{
		`panic("planted")`, `os.Exit(1)`, `log.Fatal("planted")`, `go panic("planted"); time.Sleep(time.Minute)`,
		`syscall.Kill(os.Getpid(), syscall.SIGKILL); time.Sleep(time.Minute)`,
	}
	// waysToFail holds the statements that fail in each context.
	waysToFail = map[string][]string{
		"main":    inProcess,
		"example": append([]string{`fmt.Println("more")`, `fmt.Println("more")`, `os.Exit(0)`}, inProcess...),
		"t":       append([]string{`t.Error("planted")`, `t.Fatal("planted")`, `t.Fail(); t.SkipNow()`, `t.FailNow()`, `os.Exit(0)`, `runtime.Goexit()`}, inProcess...),
		"spec":    append([]string{`Fail("planted")`, `Fail("planted")`, `GinkgoT().Fatal("planted")`, `AbortSuite("planted")`, `os.Exit(0)`}, inProcess...),
	}
)

var goTests = []string{
	`func TestID(t *testing.T) { RUNS(t) }`,
	`func Test_ID(t *testing.T) { t.Parallel(); RUNS(t) }`,
	`func TestID(t *testing.T) { RUNS(t); SUB; SUB }`,
	`func TestID(t *testing.T) { t.Cleanup(func() { HOOK(t) }); RUNS(t); SUB }`,
	`func TestID(t *testing.T) { time.Sleep(time.Millisecond); t.Log("--- FAIL: TestOther (0.00s)"); RUNS(t) }`,
	`func FuzzID(f *testing.F) { f.Add(1); f.Add(2); f.Fuzz(func(t *testing.T, _ int) { RUNS(t) }) }`,
	"func Example_forID() {\nRUNS(example)\nfmt.Println(\"one\")\n// Output: one\n}",
	"func Example_forID() {\nRUNS(example)\nfmt.Println(\"one\\ntwo\")\n// Unordered output:\n// two\n// one\n}",
}

// idleGoTests run only with some flags, or never.
var idleGoTests = []string{
	`func TestID(t *testing.T) { t.Skip("not yet"); RUNS(t) }`,
	`func TestID(t *testing.T) { if testing.Short() { t.Skip("too long") }; RUNS(t) }`,
	`func BenchmarkID(t *testing.B) { RUNS(t) }`,
	`func Example_forID() { RUNS(example) }`,
}

var subtests = []string{
	`t.Run("ID", func(t *testing.T) { RUNS(t) })`,
	`t.Run("case ID", func(t *testing.T) { t.Parallel(); RUNS(t) })`,
	`t.Run("ID", func(t *testing.T) { RUNS(t); SUB })`,
	`for range 2 { t.Run("a/ID", func(t *testing.T) { RUNS(t) }) }`,
	`t.Run("ID", func(t *testing.T) { t.Skip("not yet"); RUNS(t) })`,
}

var mains = []string{
	``,
	``,
	`func init() { HOOK(main) }`,
	`func TestMain(m *testing.M) { HOOK(main); os.Exit(m.Run()) }`,
	`func TestMain(m *testing.M) { defer func() { HOOK(main) }(); m.Run() }`,
	`func TestMain(m *testing.M) { flag.Parse(); code := m.Run(); HOOK(main); os.Exit(code) }`,
}

var specs = []string{
	`It("does ID", func() { RUNS(spec) })`,
	`It("does ID", func() { RUNS(spec) })`,
	`Specify("ID", Label("heavy"), func(SpecContext) { RUNS(spec) })`,
	`It("does ID", Serial, func() { DeferCleanup(func() { HOOK(spec) }); RUNS(spec) })`,
	`It("does ID", FlakeAttempts(2), func() { RUNS(spec) })`,
	`Describe("a widget", func() { SPEC; SPEC })`,
	`When("it is set up", func() { BeforeEach(func() { HOOK(spec) }); AfterEach(func() { HOOK(spec) }); SPEC })`,
	`Describe("steps", Ordered, Serial, func() { BeforeAll(func() { HOOK(spec) }); SPEC; SPEC; AfterAll(func() { HOOK(spec) }) })`,
	`DescribeTable("a table of ID", func(*int) { RUNS(spec) }, Entry("one", new(int)), Entry(nil, new(int)))`,
	`Context("a loop", func() { for range 2 { It("does ID", func() { RUNS(spec) }) } })`,
	`PIt("does ID", func() { RUNS(spec) })`,
	`It("does ID", func() { Skip("not yet"); RUNS(spec) })`,
}

var suiteNodes = []string{
	``,
	`var _ = BeforeSuite(func() { HOOK(spec) })`,
	`var _ = AfterSuite(func() { HOOK(spec) })`,
	`var _ = SynchronizedBeforeSuite(func() { HOOK(spec) }, func() { HOOK(spec) })`,
	`var _ = ReportAfterSuite("a report", func(Report) { HOOK(spec) })`,
}

// declaredByAnotherTest is the runner of a testPackage with hasDependentTests.
const declaredByAnotherTest = "func TestDeclare(t *testing.T) { declare() }\nfunc TestSuite(t *testing.T) { RunSpecs(t, \"all\") }"

// runners call the function declare, and then run the specs.
var runners = []string{
	"var _ = Describe(\"all\", declare)\nfunc TestSuite(t *testing.T) { RunSpecs(t, \"all\") }",
	"func init() { declare() }\nfunc TestSuite(t *testing.T) { run(t) }\nfunc run(t *testing.T) { RunSpecs(t, \"all\") }",
	"func TestSuite(t *testing.T) { declare(); RunSpecs(t, \"all\") }",
	"func init() { declare() }\nfunc TestSuite(t *testing.T) { t.Run(\"specs\", func(t *testing.T) { RunSpecs(t, \"all\") }) }",
	"func init() { declare() }\nfunc TestSuite(t *testing.T) { s, r := GinkgoConfiguration(); PreviewSpecs(\"all\"); RunSpecs(t, \"all\", s, r) }",
	declaredByAnotherTest,
}

var placeholder = regexp.MustCompile(`ID|SUB|SPEC|(RUNS|HOOK)\((\w+)\)`)

// expand fills in a template. Each body ends with SITE and its number, for plant.
func (g *generator) expand(template string, mayBeSlow bool) string {
	g.ids++
	id := "T" + strconv.Itoa(g.ids)
	name := id
	if mayBeSlow && g.oneIn(5) {
		name += "Slow"
	}
	return placeholder.ReplaceAllStringFunc(template, func(word string) string {
		switch word {
		case "ID":
			return name
		case "SUB":
			return g.expand(pick(g.dice, subtests...), true)
		case "SPEC":
			return g.expand(pick(g.dice, specs...), true)
		}
		parts := placeholder.FindStringSubmatch(word)
		g.sites = append(g.sites, parts[2])
		if parts[1] == "HOOK" {
			return fmt.Sprintf(`if SITE%d { FAILS }`, len(g.sites))
		}
		entry := g.name + " " + id
		return fmt.Sprintf(`evidence.Log(%q); if SITE%d { evidence.Log(%q); FAILS }`, entry, len(g.sites), entry+failureSuffix)
	})
}

var site = regexp.MustCompile(`if SITE(\d+) \{([^}]*)FAILS \}`)

// plant lets the body with a number fail, and removes the conditions of all others.
func (g *generator) plant(code string, number int) string {
	return site.ReplaceAllStringFunc(code, func(match string) string {
		parts := site.FindStringSubmatch(match)
		if parts[1] != strconv.Itoa(number) {
			return ""
		}
		return "if isBroken() {" + parts[2] + pick(g.dice, waysToFail[g.sites[number-1]]...) + " }"
	})
}

// goCode returns some Go tests. Every filter of the flags selects the first, because vmreplay rejects a filter that selects nothing.
func (g *generator) goCode() string {
	code := []string{g.expand(goTests[0], false), g.expand(pick(g.dice, mains...), false)}
	for range g.IntN(4) {
		code = append(code, g.expand(pick(g.dice, goTests...), true))
	}
	if g.oneIn(2) {
		code = append(code, g.expand(pick(g.dice, idleGoTests...), true))
	}
	return strings.Join(code, "\n")
}

// ginkgoCode is goCode for specs.
func (g *generator) ginkgoCode(runner string) string {
	declared := []string{g.expand(specs[0], false)}
	for range 1 + g.IntN(4) {
		declared = append(declared, g.expand("SPEC", true))
	}
	if g.oneIn(20) {
		declared = append(declared, g.expand(`FIt("does ID", func() { RUNS(spec) })`, false))
	}
	return "func declare() {\n" + strings.Join(declared, "\n") + "\n}\n" + g.expand(pick(g.dice, suiteNodes...), false) + "\n" + runner
}

const (
	sourceHeader = `package NAME
import (_ "embed"; "io/fs"; "os"; "path/filepath")
var _, _, _ = fs.ValidPath, os.Getenv, filepath.Glob
`
	testImports = `
import ("flag"; "fmt"; "log"; "os"; "runtime"; "syscall"; "testing"; "time"; "` + modulePath + `/evidence")
var _, _, _, _, _, _, _, _ = flag.Parse, fmt.Sprint, log.Fatal, os.Exit, runtime.Goexit, syscall.Kill, time.Sleep, evidence.Log
`
)

// writePackage generates a package whose input is sound.
func writePackage(t *testing.T, d dice, p *testPackage, hasGinkgo bool) {
	g := &generator{dice: d, name: p.name}
	p.input = pick(d, inputs...)
	header, read := "package NAME\n", "Read"
	if d.oneIn(3) {
		header, read = "package NAME_test\nimport \""+modulePath+"/NAME\"\n", "NAME.Read"
	}
	clause, _, _ := strings.Cut(header, "\n")
	p.testClause = strings.ReplaceAll(clause, "NAME", p.name)
	code := pick(d, "var isBroken = "+read, "var wasBroken = "+read+"()\nfunc isBroken() bool { return wasBroken }")
	if hasGinkgo {
		runner := pick(d, runners...)
		p.hasDependentTests = runner == declaredByAnotherTest
		header += "import . \"github.com/onsi/ginkgo/v2\"\n"
		code += "\n" + g.ginkgoCode(runner)
	}
	if !hasGinkgo || d.oneIn(2) {
		code += "\n" + g.goCode()
	}
	code = g.plant(code, 1+d.IntN(len(g.sites)))
	testfiles.Write(t, p.path("NAME.go"), strings.ReplaceAll(sourceHeader+p.input.code+"\n", "NAME", p.name))
	testfiles.Write(t, p.path("NAME_test.go"), strings.ReplaceAll(header+testImports+code+"\n", "NAME", p.name))
	p.setBroken(t, false)
}

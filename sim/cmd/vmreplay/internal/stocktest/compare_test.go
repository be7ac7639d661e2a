package stocktest

import (
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The exit codes of the command.
const (
	exitOK           = 0
	exitFailed       = 1
	exitInconclusive = 3
)

// An outcome is what vmreplay has done with some packages.
type outcome struct {
	execution
	// Results are the rows of the JSON report. The controller of a test is its package.
	Results []struct{ Controller, Scenario, Verdict string }
}

// A comparison checks one mode against stock go test.
type comparison struct {
	*module
	mode  mode
	stock judgement
}

// compare starts vmreplay once for the packages that stock go test passes, and once for the others. It returns the packages of
// the first kind, with vmreplay's execution of them.
func (m *module) compare(mode mode) judgement {
	c := &comparison{module: m, mode: mode, stock: m.judge(mode.flags)}
	together := c.stock.passing
	if mode.divides {
		together = slices.DeleteFunc(slices.Clone(together), func(p *testPackage) bool { return p.hasDependentTests })
	}
	for _, p := range c.stock.passing {
		if slices.Contains(together, p) {
			continue
		}
		if alone := c.run(p); alone.code != exitInconclusive {
			c.expectPass(alone, p)
		}
	}
	result := judgement{passing: together}
	if len(together) > 0 {
		o := c.run(together...)
		c.expectPass(o, together...)
		result.execution = o.execution
	}
	if len(c.stock.failing) > 0 {
		c.expectFailures(c.stock.failing...)
	}
	m.t.Logf("%s: stock go test passes %d packages and fails %d", mode.name, len(c.stock.passing), len(c.stock.failing))
	return result
}

func (c *comparison) run(packages ...*testPackage) (o outcome) {
	report := filepath.Join(c.scratch, "report.json")
	os.Remove(report)
	o.execution = c.execute(c.mode.flags, c.mode.commands(c.mode.flags.arguments(packages), "--report=json="+report)...)
	text, _ := os.ReadFile(report) // no text is no JSON
	if err := json.Unmarshal(text, &o); err != nil {
		c.t.Fatalf("%s: expected a report, found %v after\n%s", c.mode.name, err, o.transcript)
	}
	c.expectEvidence(o)
	return o
}

// hasRun reports whether a log has an entry, or the cache may have its result.
func (c *comparison) hasRun(o outcome, entry string) bool {
	return slices.Contains(o.logged, entry) || slices.Contains(c.mode.earlier, entry)
}

// lastID matches the name of a test, and finds the part that its own body logs.
var lastID = regexp.MustCompile(`^.*(T\d+)`)

// expectEvidence checks that each test that counts as passed has run and has not failed.
func (c *comparison) expectEvidence(o outcome) {
	for _, r := range o.Results {
		id := lastID.FindStringSubmatch(r.Scenario)
		if r.Verdict != "pass" || id == nil {
			continue
		}
		entry := path.Base(r.Controller) + " " + id[1]
		if !c.hasRun(o, entry) || slices.Contains(o.logged, entry+failureSuffix) {
			c.t.Errorf("%s: %s %q counts as passed, but has not run or has failed:\n%s", c.mode.name, r.Controller, r.Scenario, o.transcript)
		}
	}
}

// expectPass also checks that no test is lost.
func (c *comparison) expectPass(o outcome, packages ...*testPackage) {
	if o.code != exitOK {
		c.t.Errorf("%s: stock go test passes these packages, but vmreplay does not:\n%s", c.mode.name, o.transcript)
		return
	}
	for _, entry := range c.stock.logged {
		name, _, _ := strings.Cut(entry, " ")
		isOfPackages := slices.ContainsFunc(packages, func(p *testPackage) bool { return p.name == name })
		if isOfPackages && !c.hasRun(o, entry) {
			c.t.Errorf("%s: stock go test runs %s, but vmreplay passes without it:\n%s", c.mode.name, entry, o.transcript)
			return
		}
	}
}

// expectFailures runs a package again alone if the report has no failed test of it, because another package may have
// caused the exit code.
func (c *comparison) expectFailures(packages ...*testPackage) {
	o := c.run(packages...)
	hasDependentTests := slices.ContainsFunc(packages, func(p *testPackage) bool { return p.hasDependentTests })
	mayLackVerdict := c.mode.divides && hasDependentTests
	lacksVerdict := mayLackVerdict && o.code == exitInconclusive
	if o.code != exitFailed && !lacksVerdict {
		c.t.Errorf("%s: stock go test fails these packages, but vmreplay does not:\n%s", c.mode.name, o.transcript)
		return
	}
	if len(packages) == 1 {
		return
	}
	hasFailedTest := map[string]bool{}
	for _, r := range o.Results {
		if r.Verdict == "fail" {
			hasFailedTest[path.Base(r.Controller)] = true
		}
	}
	for _, p := range packages {
		if !hasFailedTest[p.name] {
			c.expectFailures(p)
		}
	}
}

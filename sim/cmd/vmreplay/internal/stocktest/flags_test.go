package stocktest

import (
	"slices"
	"strings"
)

// A testFlag is a flag of go test or of Ginkgo, with some values. A boolean flag has "true" or "false".
type testFlag struct {
	name   string
	values []string
}

// cacheableFlags leave go test its cache.
var cacheableFlags = []testFlag{
	{"v", []string{"true", "false"}},
	{"short", []string{"true", "false"}},
	{"failfast", []string{"true", "false"}},
	{"run", []string{"", ".", "[^w]$"}},
	{"skip", []string{"", "Slow", "T/Slow"}},
	{"timeout", []string{"5m", "0"}},
	{"cpu", []string{"1"}},
}

var otherFlags = []testFlag{
	{"count", []string{"1"}},
	{"list", []string{""}},
	{"shuffle", []string{"off"}},
}

// flagsWithoutGinkgo are rejected by Ginkgo, or may reorder dependent tests.
var flagsWithoutGinkgo = []testFlag{
	{"count", []string{"2"}},
	{"parallel", []string{"1", "3"}},
	{"shuffle", []string{"7"}},
}

var ginkgoFlags = []testFlag{
	{"ginkgo.dry-run", []string{"false"}},
	{"ginkgo.skip", []string{"Slow"}},
	{"ginkgo.focus", []string{`\d$`}},
	{"ginkgo.label-filter", []string{"", "!heavy"}},
	{"ginkgo.fail-fast", []string{"true", "false"}},
	{"ginkgo.randomize-all", []string{"true"}},
	{"ginkgo.fail-on-pending", []string{"true", "false"}},
	{"ginkgo.flake-attempts", []string{"2"}},
}

// listingFlags keep all tests or all specs from running, so a shard does not take them.
var listingFlags = []testFlag{{"list", []string{"."}}, {"ginkgo.dry-run", []string{"true"}}}

// A commandLine holds the flags of one go test command, by their places.
type commandLine struct {
	before, after, binary []string
	goFlags               []string
}

// arguments returns the arguments of go test.
func (c commandLine) arguments(packages []*testPackage) []string {
	args := slices.Concat([]string{"-vet=off", "-ldflags=-s -w"}, c.before)
	for _, p := range packages {
		args = append(args, "./"+p.name)
	}
	args = append(args, c.after...)
	if c.binary != nil {
		args = slices.Concat(args, []string{"-args"}, c.binary)
	}
	return args
}

// drawFlags chooses about every third flag, with a spelling and a place for each.
func drawFlags(d dice, choices []testFlag, mustBeCacheable bool) (c commandLine) {
	for _, f := range choices {
		if d.oneIn(3) {
			c.add(d, f, mustBeCacheable)
		}
	}
	return c
}

func (c *commandLine) add(d dice, f testFlag, mustBeCacheable bool) {
	value := pick(d, f.values...)
	place, name := &c.after, f.name
	isOfGoTest := !strings.HasPrefix(name, "ginkgo.")
	switch {
	case !mustBeCacheable && d.oneIn(4):
		place = &c.binary
	case isOfGoTest && name != "list" && d.oneIn(4):
		c.goFlags = append(c.goFlags, "-"+name+"="+value)
		return
	case isOfGoTest && d.oneIn(2):
		place = &c.before
	}
	needsPrefix := place == &c.binary || d.oneIn(4)
	if isOfGoTest && needsPrefix {
		name = "test." + name
	}
	name = pick(d, "-", "-", "--") + name
	on, off := "=1", "=0"
	if f.name == "v" && place == &c.binary { // unlike go test, a test binary rejects a digit for this flag
		on, off = "=true", "=false"
	}
	switch {
	case value == "true":
		*place = append(*place, name+pick(d, "", "=true", on))
	case value == "false":
		*place = append(*place, name+pick(d, "=false", off))
	case d.oneIn(2):
		*place = append(*place, name, value)
	default:
		*place = append(*place, name+"="+value)
	}
}

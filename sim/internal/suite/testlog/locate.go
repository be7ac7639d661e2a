package testlog

import (
	"errors"
	"fmt"
	"go/build"
	"go/build/constraint"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/util/shellword"
	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// A LocatedTest is a failure of the log in a package of the checkout.
type LocatedTest struct {
	LoggedFailure
	Checkout *Modules
	// Dir is the folder of the package, and Module that of its module.
	Dir, Module string
	// declarations may yield the test. around is the spec that has the failing line, if the log names none.
	declarations []*declaration
	around       *declaration
}

// ErrNoSpec means that the failure is that of a Ginkgo suite as a whole.
var ErrNoSpec = errors.New("pass the part of the log that names a failed spec, or search all specs with vmreplay test ./... --for 1m")

// RejectGinkgoV1 returns the error for a log whose failed specs cannot be selected.
func (t *LocatedTest) RejectGinkgoV1() error {
	return fmt.Errorf("%s: expected the output of Ginkgo v2, found that of Ginkgo v1, whose suite counts as one test: "+
		"search the whole suite with %s, or pass only the spec's name if the checkout has Ginkgo v2", t.Origin, t.searchCommand())
}

// searchCommand returns the command that searches the test's package, or all packages if that is unknown.
func (t *LocatedTest) searchCommand() string {
	if t.Dir == "" {
		return "vmreplay test ./... --for 1m"
	}
	command := "vmreplay test"
	if module := userfile.Relative(t.Checkout.Path(t.Module)); module != "." {
		command += " -C " + shellword.Quote(module)
	}
	command += " " + shellword.Quote(t.PatternInModule())
	if tags := t.Tags(); tags != nil {
		command += " -tags=" + strings.Join(tags, ",")
	}
	return command + " --for 1m"
}

// PatternInModule returns the test's package relative to its module.
func (t *LocatedTest) PatternInModule() string {
	return Pattern(path.Clean(strings.TrimPrefix(t.Dir+"/", t.Module+"/")))
}

// Find returns a LocatedTest for each package that the failure may be in. dir, if not empty, is the user's choice.
func (c *Modules) Find(failure *LoggedFailure, dir string) ([]*LocatedTest, error) {
	if failure.Kind == SpecOfGinkgoV1 {
		t := LocatedTest{LoggedFailure: *failure, Checkout: c, Dir: dir, Module: c.moduleOf(dir)}
		return nil, t.RejectGinkgoV1()
	}
	failure, err := c.withRacingTest(failure)
	if err != nil {
		return nil, err
	}
	t := LocatedTest{LoggedFailure: *failure, Checkout: c}
	if t.Name == "" && t.Kind == GoTest {
		return nil, fmt.Errorf(`%s: expected the name of a test, or a line within exactly one, found neither: name the test with --test, or add its line "--- FAIL" to the report`, t.Origin)
	}
	if t.Name == "" {
		t.around = c.specAround(failure)
		if t.around == nil {
			return nil, fmt.Errorf("%s: expected the name of a spec, or a line within one, found neither: name the spec with --test, %w", t.Origin, ErrNoSpec)
		}
		t.Name = t.around.name()
	}
	all := slices.Sorted(maps.Keys(c.tests))
	if dir != "" {
		all = []string{dir}
	}
	named := c.named(failure, all)
	isCertain := len(named) == 1
	if t.Kind == SuiteNode {
		return nil, fmt.Errorf("%s: expected the failure of a spec, found one of %s, which gets no faults: vmreplay test shows whether it fails here too", t.Origin, t.Name)
	}
	found := t.in(named, false)
	if found == nil {
		found = t.in(named, true)
	}
	if found == nil && isCertain && c.mayHide(&t.LoggedFailure, named[0]) {
		t.Dir, t.Module = named[0], c.moduleOf(named[0])
		return []*LocatedTest{&t}, nil
	}
	if found == nil { // the test may have moved
		found = t.in(all, false)
	}
	if found == nil {
		found = t.amongSharedSpecs(all)
	}
	if found != nil {
		return found, nil
	}
	declared := c.declared(t.Kind, named...)
	if t.Basis == GivenName { // its kind is a guess
		declared = slices.Concat(c.declared(GoTest, named...), c.declared(Spec, named...))
	}
	var names []string
	for _, d := range declared {
		names = append(names, d.name())
	}
	if isCertain {
		return nil, gone(&t.LoggedFailure, Pattern(named[0]), names)
	}
	return nil, gone(&t.LoggedFailure, c.Root, names)
}

// in returns the test in those folders that declare it.
func (t *LocatedTest) in(dirs []string, withComputed bool) (found []*LocatedTest) {
	for _, dir := range dirs {
		one := *t
		one.Dir, one.Module = dir, t.Checkout.moduleOf(dir)
		one.declarations = slices.DeleteFunc(t.Checkout.declared(t.Kind, dir), func(d *declaration) bool {
			isExcluded := d.isComputed && !withComputed
			return isExcluded || !d.mayBe(t.Name)
		})
		if len(one.declarations) > 0 {
			found = append(found, &one)
		}
	}
	return found
}

func (c *Modules) declared(kind FailureKind, dirs ...string) (all []*declaration) {
	for _, dir := range dirs {
		for _, file := range c.tests[dir] {
			all = append(all, c.parse(file).tests...)
		}
	}
	return slices.DeleteFunc(all, func(d *declaration) bool { return d.kind != kind })
}

// named narrows folders to those that the log points to.
func (c *Modules) named(f *LoggedFailure, dirs []string) []string {
	if found := c.best(f.Package, dirs); f.Package != "" && found != nil {
		dirs = found
	}
	for _, p := range placesOf(f) {
		var found []string
		for _, file := range c.filesFor(p.File) {
			isOfTest := p == f.Declared || strings.HasSuffix(file, "_test.go")
			if isOfTest && slices.Contains(dirs, path.Dir(file)) {
				found = append(found, path.Dir(file))
			}
		}
		if found != nil {
			dirs = found
		}
	}
	return dirs
}

func placesOf(f *LoggedFailure) []LogPlace {
	all := []LogPlace{f.Declared}
	for _, m := range f.Messages {
		all = append(append(all, m.Stack...), m.Place, m.quoted, m.creator)
	}
	for _, line := range f.racingLines() {
		all = append(all, LogPlace{line.File, line.Line})
	}
	return all
}

// mayHide reports whether a package may have a test that its test files do not show, so that only a build can tell.
func (c *Modules) mayHide(f *LoggedFailure, dir string) bool {
	if slices.ContainsFunc(c.tests[dir], func(file string) bool { return c.parse(file).isBroken }) {
		return true
	} else if f.Kind == GoTest {
		return false
	}
	return len(c.declared(Spec, dir)) == 0 || strings.Contains(f.Declared.File, "@v") ||
		slices.ContainsFunc(c.sharedSpecs(), func(d *declaration) bool { return d.mayBe(f.Name) })
}

func (c *Modules) specAround(f *LoggedFailure) *declaration {
	for _, p := range placesOf(f) {
		for _, file := range c.filesFor(p.File) {
			for _, d := range c.parse(file).tests {
				if d.kind == Spec && d.contains(p.Line) {
					return d
				}
			}
		}
	}
	return nil
}

// RunsSpecs reports whether the test is the Go test that runs Ginkgo.
func (t *LocatedTest) RunsSpecs() bool {
	return slices.ContainsFunc(t.declarations, func(d *declaration) bool { return d.runsSpecs })
}

// Runners names the Go tests of the package that call RunSpecs, or all of them if a helper makes that call.
func (t *LocatedTest) Runners() []string {
	var all, certain []string
	for _, d := range t.Checkout.declared(GoTest, t.Dir) {
		all = append(all, d.name())
		if d.runsSpecs {
			certain = append(certain, d.name())
		}
	}
	if certain != nil {
		return certain
	}
	return all
}

// Tags returns the build tags that the test's file needs, and for a spec also the file that runs Ginkgo.
func (t *LocatedTest) Tags() (tags []string) {
	needed := slices.Clone(t.declarations[:min(len(t.declarations), 1)])
	if runners := slices.DeleteFunc(t.Checkout.declared(GoTest, t.Dir), func(d *declaration) bool { return !d.runsSpecs }); t.Kind == Spec && len(runners) == 1 {
		needed = append(needed, runners[0])
	}
	for _, d := range needed {
		tags = withTags(tags, t.Checkout.parse(d.file).constraint)
	}
	return tags
}

// systemTags are those that only the go command may set.
var systemTags = append(strings.Fields("linux darwin windows unix amd64 arm64 cgo gc race"), build.Default.ReleaseTags...)

// withTags adds the tags that satisfy a constraint, which may be nil.
func withTags(tags []string, e constraint.Expr) []string {
	if e == nil || e.Eval(func(tag string) bool { return slices.Contains(tags, tag) || slices.Contains(systemTags, tag) }) {
		return tags
	}
	switch e := e.(type) {
	case *constraint.TagExpr:
		return append(tags, e.Tag)
	case *constraint.AndExpr:
		return withTags(withTags(tags, e.X), e.Y)
	case *constraint.OrExpr:
		return withTags(tags, e.X)
	}
	return tags
}

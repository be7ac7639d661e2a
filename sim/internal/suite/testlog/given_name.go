package testlog

import (
	"maps"
	"slices"
	"strings"
)

// SupplyName gives the name that the user has passed to a failure whose test the log does not name. It does nothing if a failure
// has that name, or a name that contains it. Call it after Complete.
//
// name may be a part of a test's name, if only one test of the checkout has that part.
func (l *TestLog) SupplyName(name string, checkout *Modules) {
	hasName := func(f *LoggedFailure) bool { return strings.Contains(f.Name, name) }
	if name == "" || slices.ContainsFunc(l.Failures, hasName) {
		return
	}
	named := checkout.testNamed(name)
	if len(l.Failures) == 0 { // the line of the message may have moved, or be outside the test files
		l.Failures = slices.DeleteFunc(slices.Clone(l.fragments.unconfirmed), func(f *LoggedFailure) bool { return f.Name != "" })
	}
	if len(l.Failures) == 0 {
		l.addBareName(named, checkout)
		return
	}
	unnamed := slices.DeleteFunc(slices.Clone(l.Failures), func(f *LoggedFailure) bool { return !f.lacksName(named) })
	if len(unnamed) == 0 {
		return
	}
	hasLineOfTest := func(f *LoggedFailure) bool { return mayDeclare(checkout.testsAround(f), named) }
	f := unnamed[max(slices.IndexFunc(unnamed, hasLineOfTest), 0)]
	f.Kind = named.Kind
	f.Name = named.Name
	f.Basis = GivenName
}

// addBareName enters a test into a report that has no line of any test. Its text may still have the test's message.
// If the checkout has no such test, Find says so.
func (l *TestLog) addBareName(named *LoggedFailure, checkout *Modules) {
	named.Origin = l.fragments.packageVerdict
	if len(l.fragments.text) > 0 {
		named.Origin = l.fragments.text[0].at
	}
	named.Package = l.FailedPackage
	l.Failures = []*LoggedFailure{named}
	l.addLooseText(checkout)
}

// lacksName reports whether a failure may be that of a named test. The log may give no name, or only that of a test around the
// named one. A name that only a line suggests is no better than the user's, because lines move.
func (f *LoggedFailure) lacksName(named *LoggedFailure) bool {
	switch {
	case f.Kind == SpecOfGinkgoV1 || f.HasGinkgoV1:
		return false
	case f.Name == "" || f.Basis == LineOnly:
		return true
	case f.Kind == GoTest && named.Kind == GoTest:
		return strings.HasPrefix(named.Name, f.Name+"/")
	}
	return false
}

// allTests returns the Go tests and the specs of all packages.
func (c *Modules) allTests() []*declaration {
	dirs := slices.Sorted(maps.Keys(c.tests))
	return slices.Concat(c.declared(GoTest, dirs...), c.declared(Spec, dirs...), c.sharedSpecs())
}

// testNamed returns a failure with the kind and the name of the test that the user means. A name stays as it is if the source shows
// no such test, or several, because the binary may compute it.
func (c *Modules) testNamed(given string) *LoggedFailure {
	all := c.allTests()
	named := &LoggedFailure{Kind: GoTest, Name: given, Basis: GivenName}
	if mayDeclare(all, named) {
		return named
	}
	containing := slices.DeleteFunc(all, func(d *declaration) bool { return d.isComputed || !strings.Contains(d.name(), given) })
	isOtherTest := func(d *declaration) bool { return d.kind != containing[0].kind || d.name() != containing[0].name() }
	looksLikeGoTest := strings.HasPrefix(given, "Test") && !strings.Contains(given, " ")
	switch {
	case len(containing) > 0 && !slices.ContainsFunc(containing, isOtherTest):
		named.Kind = containing[0].kind
		named.Name = containing[0].name()
	case !looksLikeGoTest:
		named.Kind = Spec
	}
	return named
}

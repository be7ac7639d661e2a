package testlog

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"sync"
)

// Complete compares a pasted report with the names and lines of a checkout's tests. It names the failures that no test
// runner has named. If there is no failure, each test that the report mentions becomes one. Call it once, after the last Add.
func (l *TestLog) Complete(checkout *Modules) {
	index := sync.OnceValue(checkout.indexNames) // parses all test files, which the log of a CI job does not need
	mentions := sync.OnceValue(func() []*LoggedFailure {
		if l.fragments.lines == nil {
			return nil
		}
		return index().mentions(l.fragments.lines)
	})
	l.joinBlocks()
	l.fragments.areOnlyEvidence = len(l.Failures) == 0
	if len(l.Failures) == 0 && l.fragments.specOfV1 != nil {
		l.Failures = []*LoggedFailure{l.fragments.specOfV1}
	}
	if len(l.Failures) == 0 {
		l.Failures = slices.DeleteFunc(slices.Clone(l.fragments.unconfirmed), func(f *LoggedFailure) bool { return !checkout.showsFailedTest(f) })
	}
	for _, f := range l.Failures {
		switch {
		case f.DataRaces != nil || f.Kind == SpecOfGinkgoV1:
		case f.mention.text != "":
			f.Name = index().markedSpec(f.mention.text)
			f.Basis = NameAndMessage
		case f.Name == "":
			checkout.identify(f, mentions())
		case f.Kind == GoTest && f.isCrash() && checkout.blamesRunner(f):
			checkout.identify(f, nil)
		}
	}
	if len(l.Failures) == 0 {
		l.Failures = mentions()
	}
	l.Failures = withoutRepeats(l.Failures)
	l.addLooseText(checkout)
}

// withoutRepeats merges the failures of a test that the report's author names again, as in a title and in a summary.
func withoutRepeats(all []*LoggedFailure) (distinct []*LoggedFailure) {
	for _, f := range all {
		i := slices.IndexFunc(distinct, func(known *LoggedFailure) bool {
			isSamePackage := known.Package == f.Package || known.Package == "" || f.Package == ""
			areBothFromRunner := known.Basis == RunnerOutput && f.Basis == RunnerOutput
			return f.Name != "" && known.Name == f.Name && isSamePackage && !areBothFromRunner
		})
		if i < 0 {
			distinct = append(distinct, f)
			continue
		}
		distinct[i].Package = cmp.Or(distinct[i].Package, f.Package)
		for _, m := range f.Messages {
			distinct[i].note(m)
		}
	}
	return distinct
}

// joinBlocks gives a spec's heading the message from another code block. With several headings, the message's line decides.
func (l *TestLog) joinBlocks() {
	headings := slices.DeleteFunc(slices.Clone(l.Failures), func(f *LoggedFailure) bool { return f.Kind != Spec || f.Messages != nil })
	if len(headings) != 1 {
		return
	}
	for _, f := range slices.Concat(l.Failures, l.fragments.unconfirmed) {
		if f.Kind == Spec && f.Name == "" && f.Messages != nil {
			headings[0].Messages = f.Messages
			l.Failures = slices.DeleteFunc(l.Failures, func(other *LoggedFailure) bool { return other == f })
			return
		}
	}
}

func (f *LoggedFailure) isCrash() bool {
	return slices.ContainsFunc(f.Messages, func(m *Message) bool { return m.isCrash })
}

// blamesRunner reports whether a failure has a line of a spec, but the name of the Go test that calls RunSpecs.
func (c *Modules) blamesRunner(f *LoggedFailure) bool {
	spec := c.specAround(f)
	return spec != nil && slices.ContainsFunc(c.declared(GoTest, path.Dir(spec.file)), func(d *declaration) bool {
		return d.runsSpecs && d.mayBe(f.Name)
	})
}

// showsFailedTest reports whether messages without a verdict are those of a failed test. An operator also panics and
// prints lines of its source, and a test that passes also logs.
func (c *Modules) showsFailedTest(f *LoggedFailure) bool {
	if f.mention.text != "" {
		return true
	}
	return c.testFilesOf(f) != nil && slices.ContainsFunc(f.Messages, func(m *Message) bool {
		return m.IsFailure || slices.ContainsFunc(c.filesFor(m.Place.File), func(file string) bool {
			return !loggingCall.MatchString(c.parse(file).calls[m.Place.Line].name)
		})
	})
}

// testFilesOf returns the test files of the checkout that a failure's lines may be in.
func (c *Modules) testFilesOf(f *LoggedFailure) (files []string) {
	for _, p := range placesOf(f) {
		if strings.HasSuffix(p.File, "_test.go") {
			files = append(files, c.filesFor(p.File)...)
		}
	}
	return files
}

// identify finds the test of a message. A mentioned test goes before the one that has the message's line, because lines
// move more often than names change.
func (c *Modules) identify(f *LoggedFailure, mentions []*LoggedFailure) {
	around := c.testsAround(f)
	i := slices.IndexFunc(mentions, func(m *LoggedFailure) bool { return mayDeclare(around, m) })
	if i >= 0 && mentions[i].Kind == Spec && len(mentions[i].Name) < len(around[0].name()) {
		i = -1 // both agree, and the source has more of the name
	} else if i < 0 {
		i = slices.IndexFunc(mentions, func(m *LoggedFailure) bool { return c.mayHavePrinted(m, f, around != nil) })
	}
	f.Basis = LineOnly
	switch {
	case i >= 0:
		f.Basis = NameAndMessage
		f.Kind = mentions[i].Kind
		f.Name = mentions[i].Name
		f.mention = mentions[i].mention
	case around != nil && around[0].kind == Spec:
		f.Kind = Spec
		f.Name = "" // Find takes the spec from the line
	case len(around) == 1:
		f.Name = around[0].name()
	}
}

// testsAround returns the spec that has a line of a failure, or else the Go tests. There may be several of those, because
// package testing prints only the base name of a file.
func (c *Modules) testsAround(f *LoggedFailure) (all []*declaration) {
	if spec := c.specAround(f); spec != nil {
		return []*declaration{spec}
	}
	for _, p := range placesOf(f) {
		for _, file := range c.filesFor(p.File) {
			for _, d := range c.parse(file).tests {
				if d.kind == f.Kind && d.contains(p.Line) && !slices.Contains(all, d) {
					all = append(all, d)
				}
			}
		}
	}
	return all
}

func mayDeclare(declarations []*declaration, f *LoggedFailure) bool {
	return slices.ContainsFunc(declarations, func(d *declaration) bool { return d.kind == f.Kind && d.mayBe(f.Name) })
}

// mayHave reports whether a file may declare a mentioned test. Each failure in that file asks again, so the answer is cached.
func (c *Modules) mayHave(file string, mentioned *LoggedFailure) bool {
	s := c.parse(file)
	answer, isKnown := s.declares[mentioned]
	if !isKnown {
		answer = mayDeclare(s.tests, mentioned)
		s.declares[mentioned] = answer
	}
	return answer
}

// mayHavePrinted reports whether a failure's messages can be those of a mentioned test. If their line is now in another
// test, the mentioned one must be in the same file. The line of a helper only needs the same package.
func (c *Modules) mayHavePrinted(mentioned, f *LoggedFailure, isInOtherTest bool) bool {
	isPhrase := mentioned.Kind == Spec && mentioned.Basis == ShortName && mentioned.Origin.Line > 1 // line 1 is the title
	kindFits := mentioned.Kind == f.Kind || f.isCrash()
	if isPhrase || !kindFits {
		return false
	}
	files := c.testFilesOf(f)
	if files == nil {
		return !isInOtherTest
	}
	return slices.ContainsFunc(files, func(file string) bool {
		if isInOtherTest {
			return c.mayHave(file, mentioned)
		}
		return slices.ContainsFunc(c.tests[path.Dir(file)], func(other string) bool { return c.mayHave(other, mentioned) })
	})
}

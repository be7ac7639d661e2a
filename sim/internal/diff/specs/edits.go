package specs

import (
	"crypto/sha256"
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/source"
)

// TestEdits is what a change does to the test files of one package.
type TestEdits struct {
	// Folder, which the caller of CompareTests may set, is that of the package, relative to its module.
	Folder string
	// Tests are those of the working tree.
	Tests []DeclaredTest
	// ChangesSetUp reports a change that any test may depend on, such as one of TestMain, of a BeforeSuite or of a fake's method.
	ChangesSetUp bool
	// ChangesHeaders reports another build constraint, other blank imports, or another path under the name of an import. Each may
	// switch tests on, so it implies ChangesSetUp and ChangesCode.
	ChangesHeaders bool
	// ChangesCode is false if the files differ at most in their comments, their layout and the imports that they add or remove.
	ChangesCode bool
}

// A DeclaredTest is a top-level Go test, or a call of It or Entry.
type DeclaredTest struct {
	// Title is the name of a Go test, or the text of a spec without that of its containers.
	Title, File string
	First, Last int
	IsSpec      bool
	// IsEdited includes the test's set-up and helpers.
	IsEdited bool
}

// CompareTests compares the test files of two revisions of a package, which are given by their paths from its folder. Among them
// may be the ordinary Go files of a package that declares specs in such files. A text is nil if its revision lacks the file.
func CompareTests(baseFiles, headFiles map[string][]byte) TestEdits {
	before, after := newReader(baseFiles), newReader(headFiles)
	base, head := before.read(), after.read()
	markEdits(head, base)
	edits := TestEdits{ChangesHeaders: after.headers(head).differFrom(before.headers(base))}
	edits.ChangesSetUp = edits.ChangesHeaders || before.setUpDigest(base) != after.setUpDigest(head)
	edits.ChangesCode = edits.ChangesHeaders || !slices.Equal(before.code(before.tokens), after.code(after.tokens))
	changesMoreThanSpecs := edits.ChangesHeaders || !slices.Equal(before.code(before.outline), after.code(after.outline))
	for _, d := range head {
		if d.runsSpecs {
			continue
		}
		mayBeEdited := d.isInHelper && changesMoreThanSpecs
		edits.Tests = append(edits.Tests, DeclaredTest{
			Title: d.title, File: d.file, First: d.first, Last: d.last, IsSpec: d.isSpec,
			IsEdited: d.edit != unedited || mayBeEdited,
		})
	}
	return edits
}

// body returns the tokens after a test's title, which is the second of a Go test and the third of a spec.
func (d *declaration) body() []string {
	if d.isSpec {
		return d.own[min(3, len(d.own)):]
	}
	return d.own[min(2, len(d.own)):]
}

// code returns the words of each declaration of the package but the imports, in an order that a move does not change.
func (r *reader) code(wordsOf func(ast.Node) []string) (all []string) {
	for _, d := range r.topLevel {
		if group, is := d.(*ast.GenDecl); !is || group.Tok != token.IMPORT {
			all = append(all, strings.Join(wordsOf(d), " "))
		}
	}
	slices.Sort(all)
	return all
}

// setUpDigest covers what runs for all tests, and the methods, which the tested code may call through an interface.
func (r *reader) setUpDigest(tests []*declaration) [sha256.Size]byte {
	hash := sha256.New()
	for _, test := range tests {
		if test.runsSpecs || test.syntaxError != nil {
			hash.Write(test.digest[:])
		}
	}
	parts := slices.Concat(r.globals["TestMain"], r.globals["init"])
	for _, d := range r.topLevel {
		function, isFunction := d.(*ast.FuncDecl)
		isMethod := isFunction && function.Recv != nil
		isSuiteNode := !r.holdsSpec[d] && slices.Equal(r.tokens(d)[:2], []string{"var", "_"})
		if isMethod || isSuiteNode || r.mayHaveOtherUsers(d) {
			parts = append(parts, d)
		}
	}
	shared, _ := r.digestOf(parts, nil)
	hash.Write(shared[:])
	return [sha256.Size]byte(hash.Sum(nil))
}

// mayHaveOtherUsers reports whether a declaration of an ordinary file may be used in ways that no digest of a test covers: it is a
// type, or another package can name it.
func (r *reader) mayHaveOtherUsers(d ast.Decl) bool {
	if r.holdsSpec[d] || source.IsTest(r.positions.File(d.Pos()).Name()) {
		return false
	}
	names := scope{}
	names.define(d)
	for name := range names {
		if token.IsExported(name) {
			return true
		}
	}
	return len(source.Specs[*ast.TypeSpec](d, token.TYPE)) > 0
}

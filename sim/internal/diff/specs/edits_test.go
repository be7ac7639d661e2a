package specs

import (
	"strings"
	"testing"
)

const editedSuite = `package p

import "testing"

type fake struct{}

func (fake) Send() string { return "sent" }

func start() { run("manager") }

func behaves() { It("is shared", func() { check("shared") }) }

func TestSpecs(t *testing.T) { RunSpecs(t, "suite") }

func TestUnit(t *testing.T) { check("unit") }

var _ = BeforeSuite(func() { start() })

var _ = Describe("An account", func() {
	It("opens", func() { check("opens") })
	It("closes", func() { check("closes") })
	// more
})
`

func describeEdits(edits TestEdits) string {
	var found []string
	if edits.ChangesSetUp {
		found = append(found, "set-up")
	}
	for _, test := range edits.Tests {
		if test.IsEdited {
			found = append(found, test.Title)
		}
	}
	return strings.Join(found, ", ")
}

func TestWhatAChangeDoesToTests(t *testing.T) {
	for _, c := range []struct{ old, replacement, want string }{
		{"// more", "// other words", ""},
		{`check("opens")`, `check("edited")`, "opens"},
		{`check("shared")`, `check("edited")`, "is shared"},
		{`check("unit")`, `check("edited")`, "is shared, TestUnit"},
		{`It("opens"`, `It("begins"`, "begins"},
		{"TestUnit", "TestRenamed", "is shared, TestRenamed"},
		{"// more", `It("moves", func() { check("moves") })`, "moves"},
		{"// more", `Context("when closed", func() { behaves() })`, "is shared, opens, closes"},
		{`"manager"`, `"edited"`, "set-up, is shared"},
		{`"sent"`, `"edited"`, "set-up, is shared"},
		{`"suite"`, `"edited"`, "set-up, is shared"},
	} {
		head := strings.Replace(editedSuite, c.old, c.replacement, 1)
		edits := CompareTests(map[string][]byte{"a_test.go": []byte(editedSuite)}, map[string][]byte{"a_test.go": []byte(head)})
		if got := describeEdits(edits); got != c.want || edits.ChangesCode != (c.want != "") {
			t.Errorf("%s: expected %q, found %q, and ChangesCode is %v", c.replacement, c.want, got, edits.ChangesCode)
		}
	}
}

func TestAChangeOfAHeaderMaySwitchTestsOn(t *testing.T) {
	base := "//go:build flaky\n\n" + strings.Replace(editedSuite, `"testing"`, `("testing"; "a.example/client"; api "a.example/v1")`, 1)
	for _, c := range []struct {
		file, old, replacement string
		want                   bool
	}{
		{"a_test.go", "//go:build flaky", "", true},
		{"renamed_test.go", "//go:build flaky", "", true},
		{"a_test.go", `"testing"`, `"testing"; _ "a.example/specs"`, true},
		{"a_test.go", "a.example/v1", "a.example/v2", true},
		{"a_test.go", "a.example/client", "b.example/client/v2", true},
		{"a_test.go", `"testing"`, `"testing"; "time"`, false},
		{"renamed_test.go", "package p", "// Words.\npackage p", false},
	} {
		head := strings.Replace(base, c.old, c.replacement, 1)
		edits := CompareTests(map[string][]byte{"a_test.go": []byte(base)}, map[string][]byte{c.file: []byte(head)})
		if edits.ChangesHeaders != c.want || edits.ChangesSetUp != c.want || edits.ChangesCode != c.want {
			t.Errorf("%+v: found %+v", c, edits)
		}
	}
}

func TestSpecsInOrdinaryFiles(t *testing.T) {
	const library = `package shared

import . "github.com/onsi/ginkgo/v2"

type options struct{ retries int }

func Connect() { dial("server") }

func fill() { store("shelf") }

func Declare() {
	It("stores fruit", func() { store("pear") })
	It("stores bread", func() { fill() })
}
`
	const tests = `package p
func TestSpecs(t *testing.T) { Describe("A pantry", shared.Declare); RunSpecs(t, "suite") }
func TestCache(t *testing.T) { cache.Entry("key") }
`
	if !DeclaresSpecs([]byte(library)) || DeclaresSpecs([]byte(tests)) {
		t.Error("expected specs only in the file that imports Ginkgo")
	}
	for old, want := range map[string]string{
		"pear":    "stores fruit",
		"shelf":   "stores fruit, stores bread, key",
		"server":  "set-up, stores fruit, stores bread, key",
		"retries": "set-up, stores fruit, stores bread, key",
		"key":     "stores fruit, stores bread, TestCache, edited",
	} {
		files := func(replacement string) map[string][]byte {
			edit := func(text string) []byte { return []byte(strings.Replace(text, old, replacement, 1)) }
			return map[string][]byte{"../shared/specs.go": edit(library), "a_test.go": edit(tests)}
		}
		if got := describeEdits(CompareTests(files(old), files("edited"))); got != want {
			t.Errorf("%s: expected %q, found %q", old, want, got)
		}
	}
}

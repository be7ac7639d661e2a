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

func TestWhatAChangeDoesToTests(t *testing.T) {
	for _, c := range []struct{ old, replacement, want string }{
		{"// more", "// other words", ""},
		{`check("opens")`, `check("edited")`, "is shared, opens"},
		{`check("unit")`, `check("edited")`, "is shared, TestUnit"},
		{`It("opens"`, `It("begins"`, "is shared, renamed begins"},
		{"TestUnit", "TestRenamed", "is shared, renamed TestRenamed"},
		{"// more", `It("moves", func() { check("moves") })`, "is shared, moves"},
		{`"manager"`, `"edited"`, "set-up, is shared"},
		{`"sent"`, `"edited"`, "set-up, is shared"},
		{`"suite"`, `"edited"`, "set-up, is shared"},
	} {
		head := strings.Replace(editedSuite, c.old, c.replacement, 1)
		edits := CompareTests(map[string][]byte{"a_test.go": []byte(editedSuite)}, map[string][]byte{"a_test.go": []byte(head)})
		var found []string
		if edits.ChangesSetUp {
			found = append(found, "set-up")
		}
		for _, test := range edits.Tests {
			if test.IsRenamed {
				found = append(found, "renamed "+test.Title)
			} else if test.IsEdited {
				found = append(found, test.Title)
			}
		}
		if got := strings.Join(found, ", "); got != c.want || edits.ChangesCode != (c.want != "") {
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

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
		{`It("opens"`, `It("begins"`, "is shared, begins"},
		{"TestUnit", "TestRenamed", "is shared, TestRenamed"},
		{"// more", `It("moves", func() { check("moves") })`, "is shared, new moves"},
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
			if test.IsNew {
				found = append(found, "new "+test.Title)
			} else if test.IsEdited {
				found = append(found, test.Title)
			}
		}
		if got := strings.Join(found, ", "); got != c.want || edits.ChangesCode != (c.want != "") {
			t.Errorf("%s: expected %q, found %q, and ChangesCode is %v", c.replacement, c.want, got, edits.ChangesCode)
		}
	}
}

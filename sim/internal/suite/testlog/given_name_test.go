package testlog

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

var unnamedModule = fstest.MapFS{
	"go.mod":    {Data: []byte("module example.com/m")},
	"util/u.go": {Data: []byte("package util\nfunc Wait() { Expect(1).To(Equal(2)) }")},
	"pantry/specs.go": {Data: []byte(`package pantry
import . "github.com/onsi/ginkgo/v2"
var _ = Describe("A pantry", func() {
	It("stores fruit", func() { Expect(pear).To(Succeed()) })
	It("stores bread", func() { Expect(loaf).To(Succeed()) })
})`)},
	"pantry/suite_test.go": {Data: []byte(`package pantry
func TestPantry(t *testing.T) { RunSpecs(t, "Pantry") }`)},
	"cellar/specs/specs.go": {Data: []byte(`package specs
import . "github.com/onsi/ginkgo/v2"
var _ = Context("A cellar", func() {
	It("stores wine", func() { Expect(cask).To(Succeed()) })
})`)},
	"cellar/suite_test.go": {Data: []byte(`package cellar
import _ "example.com/m/cellar/specs"
func TestCellar(t *testing.T) { RunSpecs(t, "Cellar") }`)},
	"shop/a_test.go": {Data: []byte(`package shop
func TestOpens(t *testing.T) { t.Fatal("late") }
func TestCloses(t *testing.T) { helper(t) }
func helper(t *testing.T) { t.Fatal("late") }`)},
}

func describeLocated(test *LocatedTest) string {
	text := test.Dir + ": " + test.Name
	if test.Loose.HasMessage() {
		text += ", with a pasted message"
	}
	for _, a := range test.Assertions() {
		text += fmt.Sprint(", at ", a.Lines)
		if a.HasMoved {
			text += ", moved"
		}
	}
	return text
}

func TestTheUserSuppliesTheNameThatALogLacks(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, unnamedModule); err != nil {
		t.Fatal(err)
	}
	checkout := openCheckout(t, dir)
	at := func(place string) string { return "[FAILED] it is empty\nIn [It] at: /ci/m/" + place }
	for _, c := range []struct{ log, name, want string }{
		{at("pantry/specs.go:4"), "", "pantry: A pantry stores fruit, at [pantry/specs.go:4]"},
		{at("cellar/specs/specs.go:4"), "", "cellar: A cellar stores wine, at [cellar/specs/specs.go:4]"},
		{at("pantry/specs.go:4"), "A pantry stores fruit", "pantry: A pantry stores fruit, at [pantry/specs.go:4]"},
		{at("pantry/specs.go:4"), "stores bread", "pantry: A pantry stores bread, at [pantry/specs.go:4], moved"},
		{at("util/u.go:2"), "wine", "cellar: A cellar stores wine, at [util/u.go:2]"},
		{at("util/u.go:2"), "", "name the spec with --test"},
		{at("util/u.go:2"), "A pantry stores cheese", `expected the test "A pantry stores cheese"`},
		{"it was late again", "TestClsoes", "correct that name, or check out the commit of the log. The nearest names are:\n  \"TestCloses\""},
		{"it was late again", "Clsoes", `"TestCloses"`},
		{"    a_test.go:4: late", "TestCloses", "shop: TestCloses, at [shop/a_test.go:4]"},
		{"    a_test.go:4: late", "TestCloses/at_night", "shop: TestCloses/at_night, at [shop/a_test.go:4]"},
		{"    a_test.go:2: late", "Closes", "shop: TestCloses, at [shop/a_test.go:2], moved"},
		{"    a_test.go:40: late", "TestCloses", "shop: TestCloses, at [shop/a_test.go:40], moved"},
		{"--- FAIL: TestOpens (1s)\n    a_test.go:2: late", "TestOpens/early", "shop: TestOpens/early, at [shop/a_test.go:2]"},
		{"Expected\n    <int>: 1\nto equal\n    <int>: 2", "stores bread", "pantry: A pantry stores bread, with a pasted message"},
		{"--- FAIL: TestOpens (1s)\n    a_test.go:2: late", "TestCloses", "shop: TestOpens, at [shop/a_test.go:2]"},
	} {
		var log TestLog
		if err := log.Add("ci.log", strings.NewReader(c.log)); err != nil {
			t.Fatal(err)
		}
		log.Complete(checkout)
		log.SupplyName(c.name, checkout)
		if len(log.Failures) != 1 {
			t.Errorf("%q with the name %q: want one failure, got %d", c.log, c.name, len(log.Failures))
			continue
		}
		found, err := checkout.Find(log.Failures[0], "")
		got := fmt.Sprint(err)
		if len(found) == 1 {
			got = describeLocated(found[0])
		}
		isExpectedError := err != nil && strings.Contains(got, c.want)
		if got != c.want && !isExpectedError {
			t.Errorf("%q with the name %q:\n got %s\nwant %s", c.log, c.name, got, c.want)
		}
	}
}

package testlog

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

var module = fstest.MapFS{
	"go.mod":    {Data: []byte("module example.com/m")},
	"util/u.go": {Data: []byte("package util\nfunc Wait() { Expect(1).To(Equal(2)) }")},
	"shop/a_test.go": {Data: []byte(`//go:build (integration || all) && !windows
package shop
var _ = Describe("A cart", func() {
	It("is paid", func() {
		util.Wait()
		Eventually(paid).
			Should(BeTrue())
	})
	When("full", func() { It(name, func() {}) })
})
func TestShop(t *testing.T) { RunSpecs(t, "Shop") }
func TestA(t *testing.T) {}`)},
	"mall/go.mod": {Data: []byte("module example.com/other/v2")},
	"mall/b_test.go": {Data: []byte(`package mall
func TestA(t *testing.T) {
	t.Log("step")
	wait(t)
}`)},
}

func find(t *testing.T, text string) ([]*LocatedTest, error) {
	t.Helper()
	dir := t.TempDir()
	os.CopyFS(dir, module)
	c, err := OpenModules(dir + "/util")
	var log TestLog
	if log.Add("ci.log", strings.NewReader(text)); err != nil || len(log.Failures) != 1 {
		t.Fatal(err, log)
	}
	return c.Find(log.Failures[0], "")
}

func TestFind(t *testing.T) {
	for log, want := range map[string]string{
		"--- FAIL: TestA/b (1s)":                                        "mall [] shop [integration] ",
		"--- FAIL: TestA (1s)\nFAIL\texample.com/other/v2\t1.0s":        "mall [] ",
		"--- FAIL: TestA (1s)\n    b_test.go:4: late":                   "mall [] ",
		"[FAIL] A cart [It] is paid [slow]\n/ci/m/util/u.go:2":          "shop [integration] ",
		"[FAIL] A cart when full [It] any text\n/ci/m/shop/a_test.go:9": "shop [integration] ",
		"[FAILED] no\nIn [It] at: example.com/m/shop/a_test.go:7":       "shop [integration] ",
		"[FAILED] no\nIn [It] at: /ci/m/util/u.go:2":                    "expected the name of a spec",
		"[FAIL] A cart [It] was paid\n/ci/m/shop/a_test.go:7":           "names are:\n  \"A cart is paid\"",
		"--- FAIL: TestShops (1s)":                                      "names are:\n  \"TestShop\"",
		"[FAIL] [BeforeSuite]\n/ci/m/shop/a_test.go:7":                  "found one of BeforeSuite",
	} {
		found, err := find(t, log)
		got := ""
		for _, one := range found {
			got += fmt.Sprintf("%s %v ", one.Dir, one.Tags())
		}
		if got != want && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %q, %v, want %q", log, got, err, want)
		}
	}
}

func TestAmong(t *testing.T) {
	names := []string{"A cart is paid [v1]", "A cart is paid [v2]", "A cart  is “new”", "A bag is full", "A cart is full"}
	for logged, want := range map[string]string{
		"A cart is paid [v2] [slow]": names[1], `A cart is "new" [slow]`: names[2], "bag is full": names[3], "is full": "", "A cart is full of it": "",
	} {
		if got, err := (&LocatedTest{LoggedFailure: LoggedFailure{Kind: Spec, Name: logged}}).Among(names); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v, want %q", logged, got, err, want)
		}
	}
}

func TestMatches(t *testing.T) {
	spec := func(declared int, at string) string {
		return fmt.Sprintf("• [FAILED] [1.0 seconds]\nA cart [It] is paid\n/ci/shop/a_test.go:%d\n[FAILED] cart-bcdfg is unpaid after 1.2s\nIn [It] at: /ci/%s", declared, at)
	}
	at := func(line int) []LogPlace {
		return []LogPlace{{File: "util/u.go", Line: 2}, {File: "shop/a_test.go", Line: line}}
	}
	const same, helper = "cart-x7k2p is unpaid after 1s", "util/u.go:2\nFull Stack Trace\n/ci/shop/a_test.go:5 +0x1"
	for i, c := range []struct {
		log, message    string
		places          []LogPlace
		matches, isMove bool
	}{
		{spec(4, "shop/a_test.go:7"), "other", at(7)[1:], true, false},
		{spec(4, "shop/a_test.go:6"), same, at(7)[1:], true, false},
		{spec(4, "shop/a_test.go:7"), same, at(5)[1:], false, false},
		{spec(4, "shop/a_test.go:5"), same, at(5), false, false},
		{spec(4, helper), same, at(5), true, false},
		{spec(4, helper), same, at(7), false, false},
		{spec(4, "shop/a_test.go:8"), same, at(7)[1:], true, true},
		{spec(2, "shop/a_test.go:5"), same, at(7)[1:], true, true},
		{spec(2, "shop/a_test.go:5"), "other", at(5)[1:], false, true},
		{"--- FAIL: TestA (1s)\n  b_test.go:4: late\n  b_test.go:3: step", "", []LogPlace{{File: "mall/b_test.go", Line: 4}}, true, false},
	} {
		found, err := find(t, c.log)
		if err != nil {
			t.Fatal(err)
		}
		if a := found[0].Assertions()[0]; a.Matches(c.message, c.places) != c.matches || a.HasMoved != c.isMove {
			t.Errorf("case %d: got %+v, want %+v", i, a, c)
		}
	}
}

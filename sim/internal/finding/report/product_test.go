package report

import (
	"errors"
	"strings"
	"testing"
)

func TestTheRunsOfAKnownProductHaveItsName(t *testing.T) {
	var rs []Result
	for _, set := range []string{Unpatched, "all"} {
		rs = append(rs, Result{Scenario: "late", Controller: "tree", Product: "Toy", KnownBug: "known bug: It hangs.", Variant: set, Verdict: Fail, Expected: Pass})
	}
	var text, stored strings.Builder
	if err := errors.Join(Table(&text, rs, TableOptions{}), Matrix(&text, rs, TableOptions{}), JSON(&stored, rs)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"SCENARIO  PATCHES", "\nToy ", "UNEXPECTED late, Toy: fail, expected pass\n  known bug: It hangs.\n", "UNEXPECTED late, Toy with the patch set all: fail",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("want %q in\n%s", want, &text)
		}
	}
	if strings.Contains(stored.String(), "Toy") {
		t.Errorf("want the same JSON as for any other tree, got\n%s", &stored)
	}
}

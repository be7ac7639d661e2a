package suitetest

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestShowLosesNoFileThatAProgramEdits(t *testing.T) {
	dir := oneViewCheckout(t)
	before := contentsOf(t, dir)
	trace := vmreplayTest(t, dir, "--simulate", "-vet=off", "-run=EditsAndRestores", "./oneview").printedTrace(exitOK)
	vmreplay(t, dir, "show", trace).expect(exitOK, `TestEditsAndRestores: pass`)
	if diff := cmp.Diff(before, contentsOf(t, dir)); diff != "" {
		t.Errorf("a plain run and its repetition have changed the checkout (-before +after)\n%s", diff)
	}
}

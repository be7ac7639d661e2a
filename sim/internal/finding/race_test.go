package finding

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
)

func TestARaceShowsItsCallersAndEachPieceOfEvidence(t *testing.T) {
	const marked = "util/get.go:9 Get"
	f := &Finding{ID: "0123abcd", Race: &RaceDetails{Label: "undecided race"}}
	f.Code = cause.Suspects{{At: []string{marked}}, {At: []string{marked, "util/find.go:4 Find", "web.go:7 Reconcile"}}}
	f.Account.Source = &render.Excerpt{File: "util/get.go", Line: 9}
	f.Account.Conduct = []string{"the controller reads Pod a", render.JoinEvidence([]string{"the state stays wrong", "no key is queued"})}
	view := new(Report).View(f)
	const want = `
   Cause    the controller reads Pod a
            util/get.go:9
            called at util/find.go:4 in Find
            called at web.go:7 in Reconcile
   Evidence the state stays wrong
            no key is queued
`
	if got := view.Text(); !strings.Contains(got, want) {
		t.Errorf("want%sin\n%s", want, got)
	}
	if got := view.Markdown(); !strings.Contains(got, "called at web.go:7") || !strings.Contains(got, "**Evidence:** the state stays wrong; no key") {
		t.Errorf("want the callers and the evidence in\n%s", got)
	}
}

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/vmreplay/vmreplay/sim/report"
	"github.com/vmreplay/vmreplay/sim/search"
	"github.com/vmreplay/vmreplay/sim/tree"
	"github.com/vmreplay/vmreplay/sim/tree/operator"
)

// named is an object in a sentence, by its namespace and name.
var named = regexp.MustCompile(` [a-z0-9][a-z0-9.-]*/[a-z0-9.-]+`)

// race tells causes apart that are not only of objects with other names: each story has its own.
func race(c *search.Cause) string {
	if c.Difference == nil {
		return c.ID()
	}
	return named.ReplaceAllString(c.Difference.String(), "")
}

// disturb searches for an order of events that ends otherwise. With a greater budget it goes
// on where it was.
func (a *app) disturb(ctx context.Context, t *trial, story *operator.Story, budget int) error {
	path, err := t.write(story)
	if err != nil {
		return err
	}
	var again []search.Cause // that another story has
	known := func(c *search.Cause) bool {
		first := t.causes[race(c)]
		if first == "" || first == story.Name {
			return false
		}
		again = append(again, *c)
		return true
	}
	h := hunt{
		variant: tree.None, o: search.Options{Budget: budget, Depth: 2, Longest: latest, Known: known}, seed: 1, bound: patience, jobs: runtime.NumCPU(), shard: "1/1", tree: t.tree, reports: t.reports,
		customKinds: customKinds{of: t.found.Dir},
		dir:         filepath.Join(t.dir, "found", story.Name), resume: budget > glance, more: budget < t.budget, told: true,
	}
	if err := h.check(); err != nil {
		return err
	}
	starts, done, err := h.starts([]string{path})
	if err != nil {
		return err
	}
	defer done()
	found, err := a.searchFrom(ctx, starts[0], &h)
	if errors.Is(err, search.ErrOther) { // the operator does not always do the same: the search will say so
		h.resume = false
		found, err = a.searchFrom(ctx, starts[0], &h)
	}
	if err := cmp.Or(err, h.closeJournals()); err != nil {
		return err
	}
	if t.keep == "" { // the files go with their folder
		for i := range found.Findings {
			found.Findings[i].File = ""
		}
	}
	fmt.Fprintf(a.out, "searched   %s: %d orders of events, %d failed\n", story.Name, found.Schedules.Total(), found.Schedules.Red)
	if len(t.reports.set) > 0 && !h.more {
		t.runs = append(t.runs, a.findingRuns(starts[0], &h, found)...)
	}
	for _, c := range again {
		t.repeat(a, story, c.Check, t.causes[race(&c)])
		t.worst = max(t.worst, exitFound)
	}
	for i := range found.Findings {
		f := &found.Findings[i]
		t.causes[race(&f.Cause)] = story.Name
		replay := ""
		if f.File != "" {
			replay = "vmreplay run " + report.Quote(f.File) + t.tree.line()
		}
		t.tell(a, story, f.Cause.Check, strings.Join(append([]string{f.Message}, f.Why...), "\n"), f.Story, replay)
		t.worst = max(t.worst, exitFound)
	}
	for _, n := range found.NoVerdict {
		t.tell(a, story, n.Status, n.Detail, n.Story(), "")
		t.worst = max(t.worst, exitNoVerdict)
	}
	return nil
}

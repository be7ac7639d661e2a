package finding

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// Merge combines the reports of shards into one report for each scenario and variant. It fails if a
// shard is missing or if the reports come from different searches.
func Merge(reports []*Report) ([]*Report, error) {
	var out []*Report
	for _, r := range reports {
		i := slices.IndexFunc(out, func(o *Report) bool { return o.Path == r.Path && o.Variant == r.Variant })
		if i < 0 {
			copied := *r
			copied.Shards, copied.Findings = slices.Clone(r.Shards), slices.Clone(r.Findings)
			out = append(out, &copied)
			continue
		}
		if err := out[i].join(r); err != nil {
			return nil, fmt.Errorf("%s, variant %s: %w", r.Path, r.Variant, err)
		}
	}
	for _, r := range out {
		if len(r.Shards) != r.Of {
			return nil, fmt.Errorf("%s, variant %s: expected the reports of %d shards, found only shards %s", r.Path, r.Variant, r.Of, joinInts(r.Shards))
		}
		slices.SortFunc(r.Findings, func(a, b Finding) int { return cmp.Compare(a.First, b.First) })
		r.GroupByID()
		r.Source = ""
		r.Variables = nil
	}
	return out, nil
}

// join adds another shard of the same search.
func (r *Report) join(o *Report) error {
	if r.hasMemory() != o.hasMemory() {
		return errors.New("the reports come from different searches: expected --budget in all shards or in none, found it in some")
	}
	hasOtherBudget := r.Budget != o.Budget && !r.hasMemory() // without --budget, each shard has the rounds that fit into its time
	if r.Seed != o.Seed || hasOtherBudget || r.Depth != o.Depth || r.Bound != o.Bound || r.Of != o.Of {
		return fmt.Errorf("the reports come from different searches: expected seed %d, budget %d, depth %d, bound %s and %d shards, found %d, %d, %d, %s and %d",
			r.Seed, r.Budget, r.Depth, r.Bound, r.Of, o.Seed, o.Budget, o.Depth, o.Bound, o.Of)
	}
	r.Source = cmp.Or(r.Source, o.Source) // the shard of an earlier release has none
	if o.Source != "" && r.Source != o.Source {
		return fmt.Errorf("shards %s and %s searched different code or scenarios: expected the source %q, found %q: run all shards on one commit, with the same fixtures and variables",
			joinInts(r.Shards), joinInts(o.Shards), r.Source, o.Source)
	}
	if err := r.Variables.Accepts(o.Variables); err != nil {
		return fmt.Errorf("shards %s and %s: %w", joinInts(r.Shards), joinInts(o.Shards), err)
	}
	r.Variables = r.Variables.With(o.Variables)
	if err := r.joinPlan(o); err != nil {
		return err
	}
	for _, shard := range o.Shards {
		if slices.Contains(r.Shards, shard) {
			return fmt.Errorf("shard %d is given twice", shard)
		}
	}
	if r.hasMemory() {
		r.Budget += o.Budget
	}
	r.Shards = append(r.Shards, o.Shards...)
	slices.Sort(r.Shards)
	r.Interrupted, r.Unfinished = r.Interrupted || o.Interrupted, union(r.Unfinished, o.Unfinished)
	r.Missed = slices.DeleteFunc(slices.Clone(r.Missed), func(k Known) bool { return !slices.Contains(o.Missed, k) })
	r.settleGone()
	r.Suite = r.Suite.with(o.Suite)
	r.Schedules.add(o.Schedules)
	r.Unapplied += o.Unapplied
	r.Unplayed += o.Unplayed
	r.NeverApplied = union(r.NeverApplied, o.NeverApplied)
	r.NoVerdict = append(r.NoVerdict, o.NoVerdict...)
	slices.SortFunc(r.NoVerdict, func(a, b NoVerdict) int { return cmp.Compare(a.Number, b.Number) })
	r.Coverage.join(o.Coverage)
	for _, f := range o.Findings {
		r.mergeFinding(f)
	}
	return nil
}

// joinPlan checks that two shards computed the same numbers of fault pairs for the whole search. If
// one was interrupted, it keeps the more complete statistics of fault pairs and PCT schedules.
func (r *Report) joinPlan(o *Report) error {
	switch {
	case !r.Interrupted && !o.Interrupted:
		if r.Pairs != o.Pairs {
			return fmt.Errorf("shards %s and %s searched different code or scenarios: expected %d pairs of faults with %d kept, found %d with %d kept",
				joinInts(r.Shards), joinInts(o.Shards), r.Pairs.All, r.Pairs.Kept, o.Pairs.All, o.Pairs.Kept)
		}
	case !o.Interrupted || r.Interrupted && o.Pairs.All > r.Pairs.All:
		r.Pairs, r.PCT = o.Pairs, o.PCT
	}
	return nil
}

// mergeFinding adds a finding. For a cause that several shards found, it keeps the one with the
// lowest schedule number, unless only the other has no doubt.
func (r *Report) mergeFinding(f Finding) {
	i := slices.IndexFunc(r.Findings, func(o Finding) bool { return sameCause(&o, &f) })
	if i < 0 {
		r.Findings = append(r.Findings, f)
		return
	}
	runs, earlier := r.Findings[i].Runs+f.Runs, r.Findings[i].Race
	undoubted, wasUndoubted := f.Doubt == "", r.Findings[i].Doubt == ""
	if undoubted && !wasUndoubted || undoubted == wasUndoubted && f.First < r.Findings[i].First {
		r.Findings[i] = f
	}
	r.Findings[i].Runs, r.Findings[i].Race = runs, r.Findings[i].Race.with(earlier).with(f.Race)
}

// sameCause reports whether two findings of one scenario stand for the same failing schedules.
func sameCause(a, b *Finding) bool {
	return a.ID == b.ID && (a.Race != nil || a.Cause.ID() == b.Cause.ID())
}

// union returns the sorted set of the texts in two lists.
func union(a, b []string) []string {
	all := append(slices.Clone(a), b...)
	slices.Sort(all)
	return slices.Compact(all)
}

func (c *PhaseCounts) add(o PhaseCounts) {
	c.Written += o.Written
	c.Together += o.Together
	c.Predicted += o.Predicted
	c.Singles += o.Singles
	c.Pairs += o.Pairs
	c.PCT += o.PCT
	c.Random += o.Random
	c.Red += o.Red
}

func (c *SearchCoverage) join(o SearchCoverage) {
	c.PerturbedPoints = union(c.PerturbedPoints, o.PerturbedPoints)
	c.Perturbed = len(c.PerturbedPoints)
	c.Decisions, c.Rules = union(c.Decisions, o.Decisions), union(c.Rules, o.Rules)
	c.States, c.Judged = union(c.States, o.States), union(c.Judged, o.Judged)
	judged := func(name string) bool { return slices.Contains(c.Judged, name) }
	c.NeverJudged = slices.DeleteFunc(slices.Clone(c.NeverJudged), judged)
	c.NeverReached = slices.DeleteFunc(slices.Clone(c.NeverReached), judged)
}

// ReadReports parses the JSON reports that the command writes. It rejects any other input, so that
// a job that failed early is not mistaken for one that found nothing.
func ReadReports(text []byte) ([]*Report, error) {
	var reports []*Report
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	switch err := d.Decode(&reports); {
	case errors.Is(err, io.EOF):
		return nil, errors.New("the file is empty")
	case err != nil:
		return nil, err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("found more data after the list of reports")
	}
	if len(reports) == 0 {
		return nil, errors.New("the list of reports is empty")
	}
	for i, r := range reports {
		if err := r.validate(); err != nil {
			return nil, fmt.Errorf("report %d: %w", i+1, err)
		}
	}
	return reports, nil
}

// validate returns an error if the report lacks a field that every search writes.
func (r *Report) validate() error {
	switch {
	case r == nil:
		return errors.New("found null")
	case r.Path == "" || r.Variant == "":
		return fmt.Errorf("expected the path of a scenario and a variant, found %q and %q", r.Path, r.Variant)
	case r.Budget < 1 || r.Depth < 1:
		return fmt.Errorf("expected a budget and a depth of at least 1, found %d and %d", r.Budget, r.Depth)
	case len(r.Shards) == 0 || slices.Min(r.Shards) < 1 || slices.Max(r.Shards) > r.Of:
		return fmt.Errorf("expected shards from 1 to %d, found %v", r.Of, r.Shards)
	}
	return nil
}

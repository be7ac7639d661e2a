package faults

import "slices"

// maxOtherWays is how many other ways to a bug its finding lists.
const maxOtherWays = 6

// hasID reports whether a baseline entry with the given ID is about the finding.
func (f *Finding) hasID(id string) bool {
	return id == f.ID || id == f.mistakeID || id == f.formerMistakeID || slices.Contains(f.FormerIDs, id)
}

// sameCause reports whether two findings of one scenario stand for the same failing schedules.
func sameCause(a, b *Finding) bool { return a.ID == b.ID && a.Cause.ID() == b.Cause.ID() }

// nameAfterMistake gives a finding the ID of its mistake if Options.ByMistake is set, and reports whether
// an earlier finding has the same ID. That needs a source tree, because the code path of a built-in
// controller is not traced.
func (s *Search) nameAfterMistake(f *Finding) (repeats bool) {
	if !s.o.ByMistake || s.player.Tree == nil || f.mistakeID == "" {
		return false
	}
	f.ID, f.FormerIDs = f.mistakeID, []string{f.causeID}
	if f.formerMistakeID != "" {
		f.FormerIDs = append(f.FormerIDs, f.formerMistakeID)
	}
	return slices.ContainsFunc(s.report.Findings, func(earlier Finding) bool { return earlier.ID == f.ID })
}

// groupFindings merges the findings that have the same ID into the first of them. A shard keeps one finding
// for each cause until it is merged, so that the result does not depend on the number of shards.
func (r *Report) groupFindings() {
	all := r.Findings
	r.Findings = make([]Finding, 0, len(all))
	for i := range all {
		f := &all[i]
		at := slices.IndexFunc(r.Findings, func(first Finding) bool { return first.ID == f.ID })
		if at < 0 {
			r.Findings = append(r.Findings, *f)
			continue
		}
		r.Findings[at].absorb(f, r.Scenario)
	}
}

// absorb adds another finding of the same mistake to f.
func (f *Finding) absorb(other *Finding, scenario string) {
	f.Runs += other.Runs
	f.Consequence = max(f.Consequence, other.Consequence)
	f.FormerIDs = slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.FormerIDs, other.FormerIDs))))
	if other.Known != nil {
		f.accept(other.Known)
	} else if f.Known == nil && f.KnownUnder == "" {
		f.KnownUnder = other.KnownUnder
	}
	f.Also = slices.Concat(f.Also, []Way{{Scenario: scenario, Check: other.Cause.Check, Trigger: other.trigger()}}, other.Also)
	f.Also = f.Also[:min(len(f.Also), maxOtherWays)]
}

// accept records a baseline entry that accepts the finding. Of several entries, it keeps the one with the
// lowest ID, whichever comes first.
func (f *Finding) accept(k *Known) {
	if f.Known == nil || k.ID <= f.Known.ID {
		f.Known, f.KnownUnder = k, ""
	}
}

// hasNewFailure reports whether a schedule has failed for a cause that the baseline file does not accept.
// An entry accepts a cause by the ID of the cause, of its mistake, or of another cause of the same finding.
func (s *Search) hasNewFailure() bool {
	accepts := func(id string) bool {
		return slices.ContainsFunc(s.o.Baseline, func(k Known) bool { return k.Covers(id, s.report.Scenario) })
	}
	accepted := map[string]bool{} // by the ID of the finding
	for i := range s.report.Findings {
		f := &s.report.Findings[i]
		accepted[f.ID] = accepted[f.ID] || accepts(f.causeID) || accepts(f.mistakeID) || accepts(f.formerMistakeID)
	}
	for id := range s.failures {
		if !accepts(id) && !slices.ContainsFunc(s.report.Findings, func(f Finding) bool { return f.causeID == id && accepted[f.ID] }) {
			return true
		}
	}
	return false
}

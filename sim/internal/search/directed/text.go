package directed

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/finding/render"
	"github.com/vmreplay/vmreplay/sim/internal/operator/logmatch"
)

// listing is the language of the code blocks that show users' text in Markdown.
const listing = "text"

// maxListed bounds the lines of each use that are named, and maxQuoted the length of a quoted line.
const (
	maxListed = 12
	maxQuoted = 240
)

// quote shortens a log line in the middle, because its error comes last.
func quote(text string) string {
	if runes := []rune(text); len(runes) > maxQuoted {
		return string(runes[:maxQuoted/2]) + " … " + string(runes[len(runes)-maxQuoted/2:])
	}
	return text
}

// introduction says what was read, and which lines the source has.
func (g *Goal) introduction() []render.Section {
	r := g.Report
	read := render.Section{Label: "read", Text: fmt.Sprintf("%s, %s, %s",
		render.Plural(len(r.Lines), "distinct log line"), render.Plural(len(r.Manifests), "manifest"), render.Plural(len(r.Dump), "live object"))}
	if r.Omitted > 0 {
		read.Details = append(read.Details, "left out, because the log is too varied: "+render.Plural(r.Omitted, "line"))
	}
	for _, p := range r.Problems {
		read.Details = append(read.Details, p.Origin.String()+": "+p.Text)
	}
	all := []render.Section{read}
	matched := "to follow"
	if g.source.Dir == "" {
		matched = "to follow by their words, because a built-in controller has no source to search"
	}
	for _, group := range []struct {
		use         Use
		label, text string
	}{
		{Followed, "matched", matched},
		{Unmatched, "unmatched", "that nothing in the source logs; the report may be about another version or program"},
		{Elsewhere, "unmatched", "from code that is not part of this program; --main selects another"},
		{Surplus, "skipped", fmt.Sprintf("of the operator, because only %d are followed: the last errors, and then the last other lines", maxFollowed)},
		{Library, "skipped", "that libraries log in every run"},
	} {
		if count, details := g.list(group.use); count > 0 {
			all = append(all, render.Section{Label: group.label, Text: render.Plural(count, "line") + " " + group.text, Details: details})
		}
	}
	return all
}

// list counts the lines of one use, and names those that the user may care about.
func (g *Goal) list(use Use) (count int, details []string) {
	for _, l := range g.lines {
		if l.use != use {
			continue
		}
		if count++; count > maxListed || use == Surplus || use == Library {
			continue
		}
		details = append(details, l.Line.Origin.String()+": "+quote(strings.TrimSuffix(l.Line.Message+": "+l.Line.Error, ": ")))
		if len(l.Sites) == 0 && use == Followed && g.source.Dir != "" {
			details = append(details, "    no text of the source, but an error of the API server")
		}
		for _, site := range l.Sites[:min(len(l.Sites), 3)] {
			details = append(details, "    "+g.position(site).String())
		}
	}
	return count, details
}

// sections describes an outcome. p is the progress of the failing or the nearest run, or nil.
func (s *LogSearch) sections(o *Reproduction, p *Nearness) []render.Section {
	all := []render.Section{{Label: "result", Text: s.headline(o, p)}}
	if p == nil {
		return all
	}
	if absent := s.absentKinds(o); len(absent) > 0 {
		text := "no searched scenario had an object of the kind " + strings.Join(absent, " or ") + ", which the report seems to be about"
		all = append(all, render.Section{Label: "missing", Text: text})
	}
	if n := o.Nearest; n != nil {
		trigger := cmp.Or(strings.Join(n.Trigger, "; "), "the scenario as it is, without faults")
		all = append(all, render.Section{Label: "nearest", Text: trigger, Details: n.EndState, Listing: listingIf(n.EndState)})
		if b := n.Blocker; b != nil {
			details := strings.Split(strings.TrimSpace(b.Source+"\n"+b.NeedsText()), "\n")
			all = append(all, render.Section{Label: "stopped", Text: fmt.Sprintf("at %s, which %s", b.Position, b.Outcome.Text()), Details: details, Listing: listing})
		}
	}
	if len(s.Goal.followed) > 0 {
		lines := render.Section{Label: "lines", Text: fmt.Sprintf("%d of %d appear", p.passed, len(s.Goal.followed)), Listing: listing}
		if p.inOrder < p.passed {
			lines.Text += ", in another order"
		}
		for i, w := range s.Goal.followed {
			lines.Details = append(lines.Details, "report  "+quote(w.Line.Text), "run     "+cmp.Or(quote(p.sightings[i].text), "(no such line)"))
		}
		all = append(all, lines)
	}
	for _, note := range s.notes(o) {
		all = append(all, render.Section{Label: "note", Text: note})
	}
	return all
}

func listingIf(details []string) string {
	if len(details) == 0 {
		return ""
	}
	return listing
}

func (s *LogSearch) headline(o *Reproduction, p *Nearness) string {
	switch {
	case o.Verdict == Reproduced:
		return "reproduced, and an oracle fails"
	case p == nil:
		return "not reached: no run was conclusive"
	case len(s.Goal.followed)+len(s.Goal.ends) == 0:
		return "not reached: no run ends with the symptom"
	case o.Verdict == NotReached:
		return "not reached: no run shows all that the report does"
	case s.nearest.failed:
		return "these lines appear, but only beside a failure that does not need them"
	case len(s.Goal.ends) > 0:
		return "the reported lines and objects appear, but no oracle fails"
	case s.Goal.Symptom != "":
		return "these lines appear, but no run with them ends with the symptom"
	case !s.nearest.survivesRestart:
		return "these lines appear, and no check fails; whether a restart would change anything is unknown"
	}
	return "these lines appear, but the run recovers: a restart changes nothing"
}

// notes returns what limits the outcome.
func (s *LogSearch) notes(o *Reproduction) (all []string) {
	if o.Verdict == Reproduced && s.ordinary {
		all = append(all, "a run that passes shows the same lines, so they do not single out this failure; --symptom says what to look for")
	}
	if s.stoppedInCaller(o.Nearest) {
		all = append(all, o.Nearest.Blocker.Position.String()+" is only on the shortest way from this run to the first missing line; the report may be about another caller")
	}
	if len(s.suspects) > 0 {
		all = append(all, "these scenarios fail and log the lines, which a passing run logs too; vmreplay run NAME shows how: "+strings.Join(s.suspects, ", "))
	}
	for _, i := range s.incidental {
		all = append(all, "the failure also occurs without the line at "+s.Goal.followed[i].Line.Origin.String())
	}
	if o.Verdict != Reproduced && len(s.unrelated) > 0 {
		all = append(all, "some runs failed for a cause that does not need these lines; vmreplay try or explore reports it")
	}
	if o.Verdict == NotReached && 2*s.passedAndFailed > len(s.Goal.followed) && s.passedAndFailed == s.nearest.progress.passed {
		all = append(all, "some runs with as many of the lines fail; to get them as findings, remove the missing lines from the report")
	}
	if o.Verdict != Reproduced && s.symptomGap != "" && !s.symptomEvaluated {
		all = append(all, "the symptom could never be evaluated, so check its names: "+s.symptomGap)
	}
	return all
}

// stoppedInCaller reports whether the blocker of the nearest run is outside the files that have the first missing line's text.
func (s *LogSearch) stoppedInCaller(n *Nearest) bool {
	if n == nil || n.Blocker == nil {
		return false
	}
	missing := s.Goal.followed[s.nearest.progress.firstMissing()]
	return !slices.ContainsFunc(missing.Sites, func(site logmatch.Site) bool { return s.Goal.position(site).File == n.Blocker.Position.File })
}

// writeSteps is the advice for a search whose scenarios do not lead to the report.
const writeSteps = "write the reporter's steps with vmreplay new scenario NAME, and pass the file with --scenario"

// advice says what to try after a search without a finding.
func (s *LogSearch) advice(o *Reproduction) string {
	if o.Verdict == Recovers {
		return "if the reported state is wrong although no oracle objects, describe it with --symptom; --budget searches longer"
	}
	if s.historiesLeft && len(s.Goal.Report.Manifests)+len(s.Goal.Report.Dump) == 0 {
		return "add the reporter's manifests to the command, or search longer with --budget"
	}
	return "search longer with --budget"
}

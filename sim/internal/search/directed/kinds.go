package directed

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/expr"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
)

// maxAbsentKinds bounds the kinds that a result names.
const maxAbsentKinds = 3

// A kindCensus records which kinds the runs of a search had. It only explains a result, and never steers the search.
type kindCensus struct {
	// custom holds the kinds that are not built into Kubernetes, by their names in scenarios.
	custom map[string]string
	// requested holds the names of the kinds that a process has asked for, and present of those that had an object.
	requested, present map[string]bool
}

func newKindCensus() kindCensus {
	return kindCensus{custom: map[string]string{}, requested: map[string]bool{}, present: map[string]bool{}}
}

func (c kindCensus) addKinds(kinds []expr.Kind) {
	for _, kind := range kinds {
		if !kind.Standard {
			c.custom[kind.Name] = kind.Kind
		}
	}
}

// addStart records the first run of a scenario. Later runs know the same kinds.
func (c kindCensus) addStart(r *run.Result) {
	if r.Scenario != nil {
		c.addKinds(r.Scenario.Simulator().Catalog().Kinds)
	}
	c.addRun(r)
}

func (c kindCensus) addRun(r *run.Result) {
	if r.Trace == nil {
		return
	}
	for _, change := range r.Trace.Given {
		c.present[change.Ref.Kind] = true
	}
	for i := range r.Trace.Steps {
		step := &r.Trace.Steps[i]
		c.requested[step.Point.Kind] = true
		for _, change := range step.Changes {
			c.present[change.Ref.Kind] = true
		}
	}
}

// absentKinds returns the custom kinds that the report seems to be about, and that were asked for but never had an object.
// The longest name comes first, because a report is least likely to have that name by chance.
func (s *LogSearch) absentKinds(o *Reproduction) (all []string) {
	if o.Verdict != NotReached || o.Nearest == nil {
		return nil
	}
	owners := s.Goal.Owners()
	for name, kind := range s.kinds.custom {
		if !s.kinds.requested[name] || s.kinds.present[name] {
			continue
		}
		ownsLine := slices.ContainsFunc(owners, func(of Owners) bool { return of.Kind() == kind })
		isInLine := slices.ContainsFunc(s.Goal.followed, func(l *line) bool { return spellsKind(l.Line.Text, kind) })
		if ownsLine || isInLine || s.Goal.Report.Mentions(kind) || s.Goal.Report.Mentions(kind+"s") {
			all = append(all, kind)
		}
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	all = slices.Compact(all)
	return all[:min(len(all), maxAbsentKinds)]
}

// spellsKind reports whether consecutive words of a text spell a kind or its plural, as "spare gear" spells SpareGear.
func spellsKind(text, kind string) bool {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	kind = strings.ToLower(kind)
	for first := range words {
		joined := ""
		for i := first; i < len(words) && len(joined) < len(kind); i++ {
			joined += words[i]
		}
		if joined == kind || joined == kind+"s" {
			return true
		}
	}
	return false
}

// adviceForAbsent says how to give the search an object of a kind.
func (s *LogSearch) adviceForAbsent(kind string) string {
	if s.CanSelect != nil && s.CanSelect(kind) {
		return "search from a sample with --kind " + kind + ", or " + writeSteps
	}
	return writeSteps
}

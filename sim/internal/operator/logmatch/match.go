package logmatch

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// Match finds the source of a reported line.
func (x *Index) Match(l bugreport.LogLine) Pattern {
	w := Pattern{Line: l}
	if l.Panic != nil {
		x.matchPanic(&w)
		return w
	}
	text := l.Body
	if text == "" {
		text = strings.TrimSuffix(cmp.Or(l.Message, l.Text)+": "+l.Error, ": ")
	}
	words := reportedWords(text)
	if len(words) == 0 {
		return w
	}
	w.apiError, w.reconcilerError = apiErrorOf(words), isReconcilerError(words)
	// What a logger printed before or after the text shows that it is not cut off there.
	cutEnd := len(l.Fields) == 0 || l.Error != "" || words[len(words)-1].gap
	groups := choose(x.candidates(words, l.Caller == "" && !w.reconcilerError, cutEnd))
	if isLibraryMessage(text) && (len(groups) == 0 || groups[0][0].partial || groups[0][0].covered[0] > 0 || groups[0][0].template.words < 2) {
		groups, w.library = nil, true
	}
	for _, group := range groups {
		var r requirement
		for _, a := range group {
			r = append(r, x.alternative(a, words))
		}
		w.required, w.Sites = append(w.required, r), append(w.Sites, sitesOf(group, l.Caller)...)
	}
	if len(groups) > 0 {
		return w
	}
	// The class and the resource stand for the text of an API error, which differs between servers.
	t := constantWords(words[:w.apiError.start], l.Fields)
	if t.words == 0 {
		t = constantWords(words, l.Fields)
	}
	if t.words > 0 {
		w.required = []requirement{{{template: t}}}
	}
	return w
}

func reportedWords(text string) []word {
	words := split(placeholder.ReplaceAllString(text, valueHole))
	return words[:min(len(words), maxWords)]
}

func isReconcilerError(words []word) bool {
	return reconcilerError.align(words[:min(len(words), 8)]) != nil
}

// candidates aligns the templates that share a distinctive word with a line.
func (x *Index) candidates(words []word, cutStart, cutEnd bool) (found []*alignment) {
	sharing := map[*template]bool{}
	for _, w := range words {
		for _, t := range x.byWord[w.text] {
			sharing[t] = true
		}
	}
	for t := range sharing {
		a := t.align(words)
		if a == nil {
			a = t.alignPart(words, cutStart, cutEnd)
		}
		// An operator's own "Reconciler error" does not make the library's line its own.
		if a != nil && t.key != reconcilerError.key && !words[a.covered[0]].field && !a.hidesMessage(words) {
			found = append(found, a)
		}
	}
	return found
}

// hidesMessage reports whether the holes next to the constant words hold more prose than the template has, as when
// "deleting %s" meets "deleting the old replica sets".
func (a *alignment) hidesMessage(words []word) bool {
	start, end := a.covered[0], a.covered[len(a.covered)-1]
	for start > 0 && !words[start].opens {
		start--
	}
	for end+1 < len(words) && !words[end+1].opens && !words[end+1].key {
		end++
	}
	prose := 0
	for i := start; i <= end; i++ {
		if w := words[i]; isPlain(w.text) && !w.quoted && !w.field && !slices.Contains(a.covered, i) {
			prose++
		}
	}
	holes := len(a.template.elements) - a.template.words
	return prose > holes && prose-holes >= a.template.distinctive && len(a.covered) < 4
}

// choose picks the alignments that explain the most words without sharing one. Each group holds alternatives for
// the same words. The groups are in the order of the line.
func choose(candidates []*alignment) (groups [][]*alignment) {
	rank := func(a *alignment) int {
		if a.partial {
			return 2 * len(a.covered)
		}
		return 2*len(a.covered) + 1
	}
	slices.SortFunc(candidates, func(a, b *alignment) int {
		return cmp.Or(rank(b)-rank(a), a.covered[0]-b.covered[0], strings.Compare(a.template.key, b.template.key))
	})
	taken := map[int]int{}
	for _, a := range candidates {
		if g, ok := taken[a.covered[0]]; ok && rank(groups[g][0]) == rank(a) && slices.Equal(groups[g][0].covered, a.covered) {
			groups[g] = append(groups[g], a)
		} else if !slices.ContainsFunc(a.covered, func(i int) bool { _, ok := taken[i]; return ok }) {
			for _, i := range a.covered {
				taken[i] = len(groups)
			}
			groups = append(groups, []*alignment{a})
		}
	}
	slices.SortFunc(groups, func(a, b []*alignment) int { return a[0].covered[0] - b[0].covered[0] })
	return groups
}

// sitesOf returns the sites of a group. If some are in the caller's file, it returns those, the nearest first.
func sitesOf(group []*alignment, caller string) (sites []Site) {
	for _, a := range group {
		sites = append(sites, a.template.sites...)
	}
	// A logging call cannot produce the inner part of a chain of errors.
	if group[0].covered[0] > 1 && slices.ContainsFunc(sites, func(s Site) bool { return s.Error }) && group[0].template.elements[0].word != "" {
		sites = slices.DeleteFunc(sites, func(s Site) bool { return !s.Error })
	}
	file, number, _ := strings.Cut(caller, ":")
	line, _ := strconv.Atoi(number) // without a caller, no file matches
	elsewhere := func(s Site) bool { return filepath.Base(s.File) != file }
	if inFile := slices.DeleteFunc(slices.Clone(sites), elsewhere); len(inFile) > 0 {
		slices.SortStableFunc(inFile, func(a, b Site) int { return max(a.Line-line, line-a.Line) - max(b.Line-line, line-b.Line) })
		return inFile
	}
	return sites
}

// alternative prepares an alignment with the reported line for the comparison with the lines of runs.
func (x *Index) alternative(a *alignment, words []word) alternative {
	t := a.template
	alt := alternative{template: t}
	rivals := map[*template]int{}
	distinct := map[string]bool{}
	for i, e := range t.elements {
		if isDistinctive(e.word) && !distinct[e.word] {
			distinct[e.word] = true
			for _, other := range x.byWord[e.word] {
				rivals[other]++
			}
		}
		if others := x.otherConstants(a.value(words, i)); len(others) > 0 {
			alt.excluded = append(alt.excluded, exclusion{i, others})
		}
	}
	for other := range rivals {
		if rivals[other] == len(distinct) && other.words > t.words && other.align(words) == nil {
			alt.rivals = append(alt.rivals, other)
		}
	}
	return alt
}

// otherConstants returns the words that the source declares as alternatives to a value.
func (x *Index) otherConstants(value string) map[string]bool {
	sets := x.enums[value]
	if len(sets) == 0 {
		return nil
	}
	others := map[string]bool{}
	for other, in := range x.enums {
		if other != value && slices.ContainsFunc(in, func(set int) bool { return slices.Contains(sets, set) }) {
			others[other] = true
		}
	}
	return others
}

// matchPanic sets the site to the innermost function that is in the source.
func (x *Index) matchPanic(w *Pattern) {
	p := w.Line.Panic
	if t := constantWords(reportedWords(p.Value), nil); t.words > 0 {
		w.required = []requirement{{{template: t}}}
	}
	for i, frame := range p.Functions {
		for _, f := range x.functionsOf(frame) {
			site := f.site
			site.Text = p.Value
			if i < len(p.Lines) && p.Lines[i] > site.Line && p.Lines[i] <= f.end {
				site.Line = p.Lines[i]
			}
			w.Sites = append(w.Sites, site)
		}
		if len(w.Sites) > 0 {
			return
		}
	}
}

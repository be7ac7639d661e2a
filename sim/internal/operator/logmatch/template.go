package logmatch

import (
	"slices"
	"strings"
)

// A template is a text with holes.
type template struct {
	key         string
	elements    []element
	words       int    // the number of elements that are not holes
	distinctive int    // how many of those are not common words
	anchor      string // the longest of them, as spelled
	sites       []Site
}

// An element is a constant word or a hole.
type element struct {
	word  string // empty for a hole
	span  int    // the most words that a hole takes
	any   bool   // the hole may cross a colon
	colon bool   // a colon precedes it
	opens bool   // it starts a clause
}

const (
	maxValueWords = 12
	maxWords      = 400 // the rest of a longer line is ignored
)

func newTemplate(text string) *template {
	t := &template{}
	for i, w := range split(text) {
		e := element{word: w.text, colon: w.colon && i > 0 && !w.field, opens: w.opens}
		switch {
		case w.gap:
			continue
		case strings.Contains(w.text, anyHole), w.isHole() && e.colon:
			e.word, e.span, e.any = "", maxWords, true
		case w.isHole():
			e.word, e.span = "", maxValueWords
		}
		t.add(e, w.raw)
	}
	return t
}

func (t *template) add(e element, spelling string) {
	t.elements = append(t.elements, e)
	if e.colon {
		t.key += ":"
	}
	t.key += e.word + " "
	if e.word == "" {
		return
	}
	t.words++
	if isDistinctive(e.word) {
		t.distinctive++
	}
	if len(spelling) > len(t.anchor) {
		t.anchor = spelling
	}
}

// mayMatch is a fast test on the raw text of a line. It ignores the first letter, whose case reporters change.
func (t *template) mayMatch(line string) bool {
	return t.anchor == "" || strings.Contains(line, t.anchor[1:])
}

// An alignment says which words of a line are the constant words of a template.
type alignment struct {
	template *template
	at       []int // for each element, the index of the word at which it starts, or -1
	covered  []int // the indexes of the constant words
	partial  bool  // the line lacks some of them
}

// value returns the word that fills a hole, if it is a single one.
func (a *alignment) value(words []word, hole int) string {
	at := a.at[hole]
	if at < 0 || at >= len(words) || a.template.elements[hole].word != "" {
		return ""
	}
	if next := at + 1; next < len(words) && !words[next].opens && !words[next].key && !slices.Contains(a.covered, next) || slices.Contains(a.covered, at) {
		return ""
	}
	return words[at].text
}

// An aligner matches one template against one line.
type aligner struct {
	elements []element
	words    []word
	gaps     bool // an ellipsis may stand for constant words
	cutEnd   bool // the line may stop early
	at       []int
	failed   []bool
}

func newAligner(t *template, words []word) *aligner {
	return &aligner{elements: t.elements, words: words, at: slices.Repeat([]int{-1}, len(t.elements)), failed: make([]bool, (len(t.elements)+1)*(len(words)+1))}
}

// align finds the whole template in a line, starting at a clause.
func (t *template) align(words []word) *alignment {
	first := slices.IndexFunc(t.elements, func(e element) bool { return e.word != "" })
	if first < 0 {
		return nil
	}
	var a *aligner
	for i, w := range words {
		// A single word before the text is the name of a logger or of an object.
		starts := first > 0 || w.opens || i == 1 && !isPlain(words[0].text)
		if w.text != t.elements[first].word || !starts || w.field && !w.key || t.words == 1 && i > first+1 {
			continue
		}
		if a == nil {
			a = newAligner(t, words)
		}
		if a.match(first, i) {
			return a.result(t)
		}
	}
	return nil
}

// alignPart finds the template in a line that is cut off at either end or has an ellipsis.
func (t *template) alignPart(words []word, cutStart, cutEnd bool) *alignment {
	a := newAligner(t, words)
	a.gaps, a.cutEnd = true, cutEnd
	var best *alignment
	for i, w := range words {
		cut := i == 0 && cutStart || i > 0 && words[i-1].gap
		for j, e := range t.elements {
			afterHole := j > 0 && t.elements[j-1].word == "" && (cutStart || words[0].gap) && i <= 3
			whole := j == 0 && w.opens || j == 1 && t.elements[0].word == ""
			// A line that is cut within a word starts with the rest of that word.
			afterRest := i > 0 && j > 0 && (i == 1 && cutStart || i == 2 && words[0].gap) && strings.HasSuffix(t.elements[j-1].word, words[i-1].text)
			if e.word == "" || e.word != w.text || w.field || !cut && !afterHole && !whole && !afterRest {
				continue
			}
			for k := range a.at {
				a.at[k] = -1
			}
			if !a.match(j, i) {
				continue
			}
			if found := a.result(t); found.convincing(words, j) && (best == nil || len(found.covered) > len(best.covered)) {
				best = found
			}
		}
	}
	return best
}

// convincing reports whether a line has enough of a template, from its element first on.
func (a *alignment) convincing(words []word, first int) bool {
	distinctive := 0
	for _, i := range a.covered {
		if isDistinctive(words[i].text) {
			distinctive++
		}
	}
	elements := a.template.elements
	switch last := len(elements) - 1; {
	case len(a.covered) >= 4 && distinctive >= 2, distinctive >= 3:
		return true
	case distinctive >= 2:
		if slices.ContainsFunc(words, func(w word) bool { return w.gap }) {
			return true
		}
		fallthrough
	default:
		// The line is exactly the last clause of the template.
		return distinctive > 0 && first > 0 && elements[first].opens && a.at[first] == 0 && a.at[last] >= 0 && len(words) == len(elements)-first
	}
}

func (a *aligner) result(t *template) *alignment {
	found := &alignment{template: t, at: slices.Clone(a.at)}
	for i, e := range t.elements {
		if e.word != "" && a.at[i] >= 0 {
			found.covered = append(found.covered, a.at[i])
		}
	}
	found.partial = len(found.covered) < t.words
	return found
}

// match reports whether the elements from e on match the words from w on. It sets a.at only if they do.
func (a *aligner) match(e, w int) bool {
	state := e*(len(a.words)+1) + w
	if a.failed[state] {
		return false
	}
	ok := a.step(e, w)
	a.failed[state] = !ok
	return ok
}

func (a *aligner) step(e, w int) bool {
	if e == len(a.elements) {
		if w == len(a.words) || a.elements[e-1].word == "" {
			return true
		}
		return a.words[w].colon || a.words[w].key || a.words[w].opens && (!a.words[w].comma || a.inList(w))
	}
	el := a.elements[e]
	if w == len(a.words) {
		// Reporters often drop the error at the end.
		return a.cutEnd && a.elements[e-1].word != "" || el.word == "" && a.match(e+1, w)
	}
	current := a.words[w]
	if current.gap {
		for skip := e; skip <= len(a.elements) && (a.gaps || skip == e); skip++ {
			if (el.word != "" || a.gaps) && (a.gaps && skip == len(a.elements) && w == len(a.words)-1 || a.match(skip, w+1)) {
				return true
			}
		}
	}
	if el.colon && !current.colon && !current.key && !current.gap {
		return false
	}
	ok := false
	if el.word == "" {
		ok = a.fill(e, w)
	} else if current.text == el.word || a.gaps && current.isHole() {
		ok = a.match(e+1, w+1)
	} else if last := len(a.words) - 1; a.cutEnd && !current.gap && (w == last || w == last-1 && a.words[last].gap) {
		return strings.HasPrefix(el.word, current.text)
	}
	if ok && (el.word == "" || current.text == el.word) {
		a.at[e] = w
	}
	return ok
}

// inList reports whether the comma before a word separates errors, as in an aggregate, and not the clauses of one
// message. That is so if the template did not start the line.
func (a *aligner) inList(w int) bool { return w > len(a.elements) }

// fill gives a hole the fewest words that let the rest match.
func (a *aligner) fill(e, w int) bool {
	el := a.elements[e]
	for n := 0; n <= el.span && w+n <= len(a.words); n++ {
		if n > 1 && !el.any && a.words[w+n-1].colon {
			break
		}
		if a.match(e+1, w+n) || a.cutEnd && w+n == len(a.words) && n <= 2 {
			return true
		}
	}
	return false
}

package testlog

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// A sentence may contain a short name by chance: "creates a pod" is plain English, and TestRun is also a kind.
const (
	// minSpecWords is the length from which a spec's text is noticed within a sentence.
	minSpecWords = 3
	// distinctSpecWords and distinctTestWords are the lengths from which a name is no ShortName.
	distinctSpecWords = 5
	distinctTestWords = 3
)

// A nameIndex finds the names of a checkout's tests in the lines of a report.
type nameIndex struct {
	goTests map[string]bool
	// specs holds the specs by their own texts, folded.
	specs map[string][]*declaration
	// endings holds the text of each spec with none, some and all of its containers, by nameEnding.words.
	endings map[string][]nameEnding
	// maxLength is that of the longest key of endings.
	maxLength int
}

type nameEnding struct {
	text, words string
	isWhole     bool
}

func (c *Modules) indexNames() *nameIndex {
	dirs := slices.Sorted(maps.Keys(c.tests))
	index := &nameIndex{goTests: map[string]bool{}, specs: map[string][]*declaration{}, endings: map[string][]nameEnding{}}
	for _, d := range c.declared(GoTest, dirs...) {
		index.goTests[d.name()] = true
	}
	for _, d := range c.declared(Spec, dirs...) {
		if d.isComputed || folded(d.name()) == "" {
			continue
		}
		own := folded(d.texts[len(d.texts)-1])
		index.specs[own] = append(index.specs[own], d)
		for i := range d.texts {
			text := strings.Join(d.texts[i:], " ")
			words := spacedWords(text)
			index.endings[words] = append(index.endings[words], nameEnding{text, words, i == 0})
			index.maxLength = max(index.maxLength, len(words))
		}
	}
	return index
}

// spacedWords returns the words of a text that are not in brackets, each between spaces, so that only whole words match.
func spacedWords(text string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return " " + strings.Join(strings.FieldsFunc(bracketed.ReplaceAllString(text, " "), isSeparator), " ") + " "
}

// mentions returns a failure without messages for each test that the lines name. Short names come last.
func (x *nameIndex) mentions(lines []reportLine) []*LoggedFailure {
	var all []*LoggedFailure
	for _, line := range lines {
		if spec := x.specIn(line); spec != nil {
			all = append(all, spec)
		}
		all = append(all, x.goTestsIn(line)...)
	}
	slices.SortStableFunc(all, func(a, b *LoggedFailure) int { return int(a.Basis - b.Basis) })
	return withoutParents(withoutRepeats(all[:min(len(all), maxFailures)]))
}

// specIn returns the spec that a line names, or nil.
func (x *nameIndex) specIn(line reportLine) *LoggedFailure {
	f := &LoggedFailure{Origin: line.at, Kind: Spec, Basis: NameOnly, mention: line}
	if markedName(line.text) != "" {
		f.Name = x.markedSpec(line.text)
		return f
	}
	found := x.longestIn(line.text)
	f.Name = found.text
	switch length := len(strings.Fields(found.words)); {
	case length >= distinctSpecWords, length > 0 && line.isAlone && found.words == spacedWords(line.text):
		return f
	case length >= minSpecWords:
		f.Basis = ShortName
		return f
	}
	return nil
}

// longestIn returns the longest ending of a spec's name that a text contains, or the zero value.
func (x *nameIndex) longestIn(text string) (longest nameEnding) {
	for i, ending := range x.endings[x.longestKeyIn(spacedWords(text))] {
		if i == 0 || strings.Contains(text, ending.text) { // names may differ only in brackets
			longest = ending
		}
	}
	return longest
}

// longestKeyIn returns the longest key of endings that a result of spacedWords contains, or "".
func (x *nameIndex) longestKeyIn(words string) (longest string) {
	for start := range len(words) {
		if words[start] != ' ' {
			continue
		}
		for end := start + len(longest) + 1; end <= min(len(words), start+x.maxLength); end++ {
			if words[end-1] == ' ' && x.endings[words[start:end]] != nil {
				longest = words[start:end]
			}
		}
	}
	return longest
}

// markedSpec returns the name in a line with a mark such as "[It]", without the author's words around it. A name that the
// source does not show stays as it is, because it may be computed.
func (x *nameIndex) markedSpec(line string) string {
	name := markedName(line)
	letters := folded(name)
	var starts []int
	for i := range len(letters) + 1 {
		for _, d := range x.specs[letters[i:]] {
			if d.mayBe(name) {
				starts = append(starts, max(strings.Index(name, d.texts[0]), 0))
			}
		}
	}
	if starts != nil {
		return name[slices.Min(starts):]
	}
	if found := x.longestIn(name); found.isWhole && len(strings.Fields(found.words)) >= distinctSpecWords {
		return found.text
	}
	return name
}

// markedName returns the part of a line that may be a spec's name, if the line has a mark such as "[It]", or else "".
func markedName(text string) string {
	mayHaveMark := strings.Contains(text, "[It] ") || strings.Contains(text, "Each] ")
	if !mayHaveMark || !nodeMark.MatchString(text) {
		return ""
	}
	if strings.Contains(text, " @ ") || strings.HasPrefix(text, "In [") { // the timeline and progress reports name nodes too
		return ""
	}
	if _, _, isPlace := cutPlace(nodeMark.ReplaceAllString(text, "")); isPlace {
		return ""
	}
	for _, quote := range []string{"`", `"`} {
		mark := nodeMark.FindStringIndex(text)[0]
		end := strings.LastIndex(text, quote)
		if strings.Count(text[:mark], quote)%2 == 1 && end > mark {
			text = text[strings.LastIndex(text[:mark], quote)+1 : end]
		}
	}
	if m := prowName.find(text); m != nil {
		text = m[1]
	}
	return strings.TrimSpace(nodeMark.ReplaceAllString(text, ""))
}

// goTestName matches a possible Go test, with the package before it and its subtests. Those may quote a word in backticks.
var goTestName = regexp.MustCompile("(?:([\\w.-]+/[\\w./-]+)(?:: | |\\.))?\\b(Test\\w+)(/(?:[^\\s`]|`\\w+`)+)?")

// goTestsIn returns the Go tests that a line names. A name that is the whole file counts even if the checkout lacks it,
// so that the error lists the nearest names.
func (x *nameIndex) goTestsIn(line reportLine) (all []*LoggedFailure) {
	for _, m := range goTestName.FindAllStringSubmatch(line.text, -1) {
		isAlone := line.isAlone && m[0] == strings.Trim(line.text, "`")
		if !x.goTests[m[2]] && !isAlone {
			continue
		}
		f := &LoggedFailure{Origin: line.at, Name: m[2] + m[3], Package: m[1], Basis: NameOnly, mention: line}
		if !isAlone {
			f.Name = withoutPunctuation(f.Name)
		}
		if !isAlone && wordsOfGoTest(f.Name) < distinctTestWords {
			f.Basis = ShortName
		}
		all = append(all, f)
	}
	return all
}

// withoutPunctuation removes what a sentence has put after a subtest's name.
func withoutPunctuation(name string) string {
	const punctuation = `.,:;!?*$"'`
	name = strings.TrimRight(name, punctuation)
	for _, pair := range []string{"()", "[]"} {
		if strings.Count(name, pair[1:]) > strings.Count(name, pair[:1]) {
			name = strings.TrimSuffix(name, pair[1:])
		}
	}
	return strings.TrimRight(name, punctuation)
}

func wordsOfGoTest(name string) int {
	return len(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLower(r) }))
}

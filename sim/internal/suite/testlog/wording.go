package testlog

import (
	"regexp"
	"slices"
	"strings"
)

// This file compares the message of an observed failure with the text of a report.

// unstable is like variable, but also matches the longer suffixes that tests generate themselves.
var unstable = regexp.MustCompile(`\S+\.go:\d+|-[a-z0-9]{5,10}\b|[\pL\d]*\d[\pL\d]*`)

// stableWords returns the words of a text that are the same in each run.
func stableWords(text string) []string {
	return word.FindAllString(unstable.ReplaceAllString(text, " "), -1)
}

const (
	// minMessageWords is the length from which a text can be a message, and distinctWords the length from which it is
	// unlikely to be a part of another message.
	minMessageWords, distinctWords = 3, 12
	// A message may have been reworded since the report: beyond exactWords, one of wordsPerEdit may be missing.
	exactWords, wordsPerEdit = 12, 4
)

// dumpStart matches the line with which Gomega begins to print the fields of an error, after that error's text.
var dumpStart = regexp.MustCompile(`(?m)^\s*[{\[]\s*$`)

// firstWords returns the words that identify a message. The names of a dump's fields are the same for all errors of a type.
func firstWords(message string) []string {
	if dump := dumpStart.FindStringIndex(message); dump != nil && dump[0] > 0 {
		message = message[:dump[0]]
	}
	words := stableWords(message)
	return words[:min(len(words), comparedWords)]
}

// hasNearlyAll reports whether a text has the wanted words in their order, except for those that an edit may have removed.
func hasNearlyAll(text, wanted []string) bool {
	// common[i] is the length of the longest subsequence that the text so far shares with wanted[:i].
	common := make([]int, len(wanted)+1)
	for _, w := range text {
		diagonal := 0
		for i := range wanted {
			longest := max(common[i], common[i+1])
			if w == wanted[i] {
				longest = diagonal + 1
			}
			diagonal = common[i+1]
			common[i+1] = longest
		}
	}
	return len(wanted)-common[len(wanted)] <= max(len(wanted)-exactWords, 0)/wordsPerEdit
}

// quotes reports whether a text has the wanted words close together. The words between them may be those of values.
func quotes(text, wanted []string) bool {
	if len(wanted) == 0 {
		return false
	}
	for i, w := range text {
		if w == wanted[0] && hasNearlyAll(text[i:min(i+2*len(wanted), len(text))], wanted) {
			return true
		}
	}
	return false
}

// Has reports whether the text, which may be nil, has the message of a failure. Either the failure has the words of a
// pasted message, which may be an excerpt, or the report has the failure's first words anywhere.
func (t *LooseText) Has(message string) bool {
	if t == nil {
		return false
	}
	words := stableWords(message)
	if slices.ContainsFunc(t.Messages, func(m PastedMessage) bool { return hasNearlyAll(words, firstWords(m.Text)) }) {
		return true
	}
	needed := minMessageWords
	if t.hasCertainMessage() {
		needed = distinctWords
	}
	start := firstWords(message)
	return len(start) >= needed && quotes(t.words, start)
}

// duration matches a time as package time prints it.
var duration = regexp.MustCompile(`\d(ms|s)\b`)

// hasWaitOf reports whether a report has the first line of a message, if that line says how long the test has waited.
// "Timed out after 5s. Expected false to be true" is no timeout that the report "Expected false to be true" shows.
func hasWaitOf(report []string, message string) bool {
	heading, _, _ := strings.Cut(strings.TrimSpace(message), "\n")
	end := duration.FindStringIndex(heading)
	if end == nil {
		return true
	}
	words := firstWords(heading[:end[1]])
	return len(words) == 0 || quotes(report, words)
}

// ShowsTimeout reports whether the text, which may be nil, has the message of a test that has run out of time.
func (t *LooseText) ShowsTimeout(message string) bool {
	return t.Has(message) && hasWaitOf(t.words, message)
}

// ShowsTimeout is like LooseText.ShowsTimeout. If the log has no message, its line must be a wait such as Eventually.
func (a *Assertion) ShowsTimeout(message string) bool {
	reported := stableWords(a.Text)
	if len(reported) == 0 {
		return a.isWait()
	}
	return hasNearlyAll(stableWords(message), firstWords(a.Text)) && hasWaitOf(reported, message)
}

func (a *Assertion) isWait() bool {
	if a.Lines == nil || a.HasMoved {
		return false
	}
	line := a.Lines[0]
	for _, file := range line.Files {
		for _, poll := range a.checkout.parse(file).polls {
			if a.checkout.isOneCall(file, poll.from, line.Number) {
				return true
			}
		}
	}
	return false
}

// IsAmong reports whether a stack has the failing line. places are relative to the checkout.
func (a *Assertion) IsAmong(places []LogPlace) bool {
	if a.Lines == nil || a.HasMoved {
		return false
	}
	return slices.ContainsFunc(places, func(p LogPlace) bool { return a.isAt(a.Lines[0], p) || a.pollsAt(p) })
}

// pollsAt reports whether a place is in the function that the failing line polls.
func (a *Assertion) pollsAt(p LogPlace) bool {
	if !slices.Contains(a.Lines[0].Files, p.File) {
		return false
	}
	for _, poll := range a.checkout.parse(p.File).polls {
		if poll.contains(p.Line) && a.isAt(a.Lines[0], LogPlace{p.File, poll.from}) {
			return true
		}
	}
	return false
}

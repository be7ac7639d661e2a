package mask

import (
	"encoding/json"
	"iter"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

// An index finds the spellings of secrets in a text. It takes in new secrets only when a text is masked, because most
// processes learn many Secrets and print nothing.
type index struct {
	// pending holds all secrets in the order in which they were learned. The first done of them are indexed.
	pending []*secret
	done    int
	// patterns are by their texts, newest first, and finder finds those texts.
	patterns map[string][]pattern
	finder   finder
	// pieces holds each part of pieceLength bytes of the short values, with one secret that has it.
	pieces map[string]*secret
}

type pattern struct {
	spelling
	secret *secret
}

func (x *index) complete() {
	if x.patterns == nil {
		x.patterns = map[string][]pattern{}
		x.pieces = map[string]*secret{}
	}
	for _, s := range x.pending[x.done:] {
		for _, one := range spellingsOf(s) {
			x.patterns[one.text] = slices.Insert(x.patterns[one.text], 0, pattern{one, s})
			x.finder.add(one.text)
		}
		x.addPieces(s)
	}
	x.done = len(x.pending)
}

// patternsAt yields the patterns that a text has at a position, longest first.
func (x *index) patternsAt(text string, i int) iter.Seq[pattern] {
	return func(yield func(pattern) bool) {
		for candidate := range x.finder.candidatesAt(text, i) {
			for _, p := range x.patterns[candidate] {
				if !yield(p) {
					return
				}
			}
		}
	}
}

// A replacer returns the stand-in for a secret that has some escapes, or "" to keep the secret.
type replacer func(s *secret, letters string) string

// replace replaces the secrets in a text, also within base64.
func (r *registry) replace(text string, by replacer) string {
	r.index.complete()
	return r.replaceWithin(text, by, maxNesting)
}

func (r *registry) replaceWithin(text string, by replacer, nesting int) string {
	isJSON := sync.OnceValue(func() bool {
		isBareNumber := number.MatchString(strings.TrimSpace(text)) // as a value of a Secret may be, which needs its stand-in
		return !isBareNumber && json.Valid([]byte(text))
	})
	if nesting > 0 {
		text = mapBase64(text, func(decoded string) string { return r.replaceWithin(decoded, by, nesting-1) })
	}
	var out strings.Builder
	done := 0
	for i := 0; i+minMasked <= len(text); i++ {
		if !r.index.finder.mayBeginAt(text, i) {
			continue
		}
		for p := range r.index.patternsAt(text, i) {
			isChance := nesting < maxNesting && len(p.text) < minInBinary && !utf8.ValidString(text)
			if isChance || !r.needsMask(p, text, i) {
				continue
			}
			end := i + len(p.text)
			standIn := by(p.secret, p.letters)
			if standIn != "" && mayBeSyntax(p.text) && isJSON() && !isInString(text, i, end) {
				standIn = outsideStrings(p.text)
			}
			if standIn != "" {
				out.WriteString(text[done:i])
				out.WriteString(standIn)
				done = end
				i = end - 1
				break
			}
		}
	}
	if done == 0 {
		return text
	}
	return out.String() + text[done:]
}

// mayBeSyntax reports whether a text could be a part of JSON other than the content of a string.
func mayBeSyntax(text string) bool {
	return strings.Contains(text, `"`) || strings.Trim(text, "0123456789.,-[] ") == ""
}

// isInString reports whether a part of valid JSON lies within one string.
func isInString(text string, from, to int) bool {
	isInside := false
	for i := strings.LastIndexByte(text[:from], '\n') + 1; i < to; i++ { // a string has no line break
		switch {
		case text[i] == '\\':
			i++
		case text[i] == '"' && i >= from:
			return false
		case text[i] == '"':
			isInside = !isInside
		}
	}
	return isInside
}

// outsideStrings returns a stand-in that keeps JSON valid, or "" if there is none.
func outsideStrings(text string) string {
	if number.MatchString(text) {
		return "0"
	}
	return ""
}

// needsMask reports whether the text of a pattern, which a text has at a position, gives away a secret there.
func (r *registry) needsMask(p pattern, text string, i int) bool {
	s := p.secret
	if r.secrets[s.Value] != s || r.isPublic(s) {
		return false
	}
	end := i + len(p.text)
	isInWord := touchesWord(text, i, end)
	mayBeChance := len(p.text) < minInWord || number.MatchString(p.text)
	if isInWord && mayBeChance {
		return false
	}
	if !r.isOrdinary(s) {
		return true
	}
	isKey := strings.HasPrefix(text[end:], `":`)
	return s.IsCredential && !isInWord && !isKey && followsName(text[:i], s.Name)
}

func touchesWord(text string, from, to int) bool {
	isEscape := from > 1 && text[from-2] == '\\'
	isPercentEscape := from > 2 && text[from-3] == '%' // such as the line break %0A of an annotation
	if from > 0 && isAlphanumeric(text[from-1]) && !isEscape && !isPercentEscape {
		return true
	}
	return to < len(text) && isAlphanumeric(text[to])
}

func isAlphanumeric(c byte) bool {
	switch {
	case '0' <= c && c <= '9', 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
		return true
	}
	return false
}

// followsName reports whether a text ends like `-password=`, `password: "` or `"name":"PASSWORD","value":"`.
func followsName(text, name string) bool {
	const separators = " \t=:,'\"\\"
	before := strings.TrimRight(text, separators)
	if rest, isEnv := strings.CutSuffix(before, "value"); isEnv {
		before = strings.TrimRight(rest, separators+"\n")
	}
	return len(before) >= len(name) && strings.EqualFold(before[len(before)-len(name):], name)
}

package mask

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
)

// An index finds the spellings of secrets in a text. It takes in new secrets only when a text is masked, because most
// processes learn many Secrets and print nothing.
type index struct {
	// pending holds all secrets in the order in which they were learned. The first done of them are indexed.
	pending []*secret
	done    int
	// patterns are by their first bytes, longest first.
	patterns map[string][]pattern
	// begins has an entry for each hash of those bytes, which spares most positions of a text the map.
	begins [1 << 16]bool
	// pieces holds each part of pieceLength bytes of the short values.
	pieces map[string]bool
}

type pattern struct {
	spelling
	secret     *secret
	isOrdinary bool
}

func hashAt(text string, i int) uint16 {
	return uint16((uint32(text[i]) | uint32(text[i+1])<<8 | uint32(text[i+2])<<16 | uint32(text[i+3])<<24) * 2654435761 >> 16)
}

func (x *index) complete() {
	if x.patterns == nil {
		x.patterns = map[string][]pattern{}
		x.pieces = map[string]bool{}
	}
	for _, s := range x.pending[x.done:] {
		isOrdinary := s.isOrdinary()
		for _, one := range spellingsOf(s.Value) {
			start := one.text[:minMasked]
			at, _ := slices.BinarySearchFunc(x.patterns[start], len(one.text), func(p pattern, length int) int { return length - len(p.text) })
			x.patterns[start] = slices.Insert(x.patterns[start], at, pattern{one, s, isOrdinary})
			x.begins[hashAt(start, 0)] = true
		}
		if !isOrdinary {
			x.addPieces(s)
		}
	}
	x.done = len(x.pending)
}

// A replacer returns the stand-in for a secret that has some escapes, or "" to keep the secret.
type replacer func(s *secret, letters string) string

// replace replaces the secrets in a text, also within base64.
func (r *registry) replace(text string, by replacer) string {
	r.index.complete()
	return r.replaceWithin(text, by, maxNesting)
}

func (r *registry) replaceWithin(text string, by replacer, nesting int) string {
	isJSON := sync.OnceValue(func() bool { return json.Valid([]byte(text)) })
	if nesting > 0 {
		text = mapBase64(text, func(decoded string) string { return r.replaceWithin(decoded, by, nesting-1) })
	}
	var out strings.Builder
	done := 0
	for i := 0; i+minMasked <= len(text); i++ {
		if !r.index.begins[hashAt(text, i)] {
			continue
		}
		for _, p := range r.index.patterns[text[i:i+minMasked]] {
			if !p.occursAt(text, i) || r.secrets[p.secret.Value] != p.secret || r.isPublic(p.secret) {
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

func (p *pattern) occursAt(text string, i int) bool {
	if !strings.HasPrefix(text[i:], p.text) {
		return false
	}
	end := i + len(p.text)
	mayBePartOfWord := p.isOrdinary || len(p.text) < minOther || number.MatchString(p.text)
	if mayBePartOfWord && touchesWord(text, i, end) {
		return false
	}
	if p.isOrdinary {
		isKey := strings.HasPrefix(text[end:], `":`)
		return !isKey && followsName(text[:i], p.secret.Name)
	}
	return true
}

func touchesWord(text string, from, to int) bool {
	isEscape := from > 1 && text[from-2] == '\\'
	if from > 0 && isAlphanumeric(text[from-1]) && !isEscape {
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

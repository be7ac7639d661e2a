package logmatch

import (
	"regexp"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// Holes stand for the parts of a text that are not constant.
const (
	valueHole = "\x00" // a name or a value, within one clause
	anyHole   = "\x01" // anything, such as a wrapped error
)

// A word is a run of letters and digits, with the punctuation that joins the parts of a name.
type word struct {
	raw, text string // text is in lower case
	colon     bool   // a colon, a tab or a line break precedes it, or it is the first
	opens     bool   // it can start a wrapped text: also after a comma, an opening bracket or an opening quote
	comma     bool
	quoted    bool
	key       bool // of key=value
	field     bool // it is a part of key=value, other than the text of an error
	gap       bool // an ellipsis
}

// placeholder matches what reporters put in the place of names.
var placeholder = regexp.MustCompile(`<[\w ./|-]{1,40}>|\$\{\w+\}|\*{3,}|\b[xX]{3,}\b|(?i:\[?\bredacted\d*\b\]?)`)

func isWordByte(c byte) bool {
	return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' || c >= 0x80 || c <= 1 || c == '_'
}

// wordEnd returns the end of the word that starts at i.
func wordEnd(s string, i int) int {
	for i < len(s) && (isWordByte(s[i]) || strings.IndexByte("-./'", s[i]) >= 0 && i+1 < len(s) && isWordByte(s[i+1])) {
		i++
	}
	return i
}

// split returns the words of a text.
func split(s string) []word {
	words := make([]word, 0, len(s)/6+1)
	next, fieldEnd := word{colon: true, opens: true}, 0
	for i := 0; i < len(s); {
		c := s[i]
		switch spaced := i+1 == len(s) || s[i+1] == ' '; {
		case isWordByte(c):
			end := wordEnd(s, i)
			next.raw, next.text = s[i:end], strings.ToLower(s[i:end])
			next.quoted = i > 0 && end < len(s) && (s[i-1] == '"' || s[i-1] == '\'') && (s[end] == s[i-1] || s[end] == '\\')
			next.key = end < len(s) && s[end] == '=' && i > 0 && (s[i-1] == ' ' || s[i-1] == '\t')
			if next.key && i >= fieldEnd {
				fieldEnd = end
				if next.text != "err" && next.text != "error" {
					fieldEnd += 1 + bugreport.ValueEnd(s[end+1:])
				}
			}
			next.field = i < fieldEnd
			words = append(words, next)
			next, i = word{opens: next.key, colon: next.key && fieldEnd == end}, end-1
		case strings.HasPrefix(s[i:], "..."):
			words = append(words, word{gap: true, colon: next.colon, opens: true, field: i < fieldEnd})
			next, i = word{opens: true}, i+2
		case c == '\\' && i+1 < len(s) && (s[i+1] == 'n' || s[i+1] == 't'):
			next.colon, next.opens, i = true, true, i+1
		case c == ':' && (spaced || s[i+1] <= 1), c == '\t', c == '\n':
			next.colon, next.opens = true, true
		case c == ',' || c == ';' || c == '.' && spaced:
			next.opens, next.comma = true, true
		case c == '(' || c == '[' || c == '{' || c == '=' || c == '"' && !spaced, c == ']' && spaced, c == ' ' && spaced:
			next.opens = true
		}
		i++
	}
	return words
}

func (w word) isHole() bool { return strings.ContainsAny(w.text, valueHole+anyHole) }

// isPlain reports whether s consists of letters, which most names do not.
func isPlain(s string) bool {
	for i := range len(s) {
		if c := s[i] | 0x20; (c < 'a' || c > 'z') && s[i] != '\'' && s[i] < 0x80 {
			return false
		}
	}
	return s != ""
}

func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for _, w := range strings.Fields(words) {
		set[w] = true
	}
	return set
}

// commonWords occur in so many messages that a text of only these identifies nothing.
var commonWords = setOf(`a already an and are as at be but by can can't cannot could couldn't did do does err error exist exists
	fail failed for found from has have in is it no not of on or that the this to unable was when while will with`)

func isDistinctive(text string) bool { return len(text) > 1 && !commonWords[text] }

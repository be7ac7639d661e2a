package mask

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"strconv"
	"strings"
)

// escapes write a value as a format does. Saved files name them by these letters, so none may change.
var escapes = map[rune]func(string) string{
	'J': func(s string) string { return inJSON(s, false) },
	'K': func(s string) string { return inJSON(s, true) },
	'Q': func(s string) string { return unquoted(strconv.Quote(s)) },
	'Y': strings.NewReplacer("'", "''").Replace,
	'S': strings.NewReplacer("'", `'\''`).Replace,
	'H': html.EscapeString,
	'T': func(s string) string { return strings.ReplaceAll(html.EscapeString(s), "+", "&#43;") },
	'X': func(s string) string { return strings.ReplaceAll(html.EscapeString(s), "\n", "&#xA;") },
	'M': InMarkdown,
	'G': strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace,
	'U': url.QueryEscape,
	'P': url.PathEscape,
	'W': func(s string) string { return url.User(s).String() },
	'B': func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) },
	'F': func(s string) string { return hex.EncodeToString([]byte(s)) },
	'N': func(s string) string { return unquoted(fmt.Sprint([]byte(s))) },
	'O': func(s string) string { return strings.ReplaceAll(unquoted(fmt.Sprint([]byte(s))), " ", ", ") },
	'V': func(s string) string { return unquoted(strings.TrimPrefix(fmt.Sprintf("%#v", []byte(s)), "[]byte")) },
}

// layers lists the escapes that may follow each other: a program's, that of a message or a report, and that of a file.
var layers = []string{"JKQUPWBFNOVSYH", "JKQYSHTXMGU", "JKTX"}

// layersOfLine is layers for what a line of a longer value says. A Secret may have thousands of lines, and the encodings of
// bytes keep the lines together, so that the whole value matches.
var layersOfLine = []string{"JKQP", layers[1], layers[2]}

// maxLayered is the length of a value above which only one escape is tried. The lines of such a value are secrets too.
const maxLayered = 512

// A spelling is a value after some escapes.
type spelling struct{ text, letters string }

// spellingsOf returns the different spellings of a secret, each with its shortest list of escapes.
func spellingsOf(s *secret) []spelling {
	value := s.Value
	tried := layers
	if s.IsOfLine {
		tried = layersOfLine
	}
	all := []spelling{{text: value}}
	isKnown := map[string]bool{value: true}
	for _, layer := range tried {
		for _, earlier := range all {
			for _, letter := range layer {
				if text := escapes[letter](earlier.text); !isKnown[text] {
					isKnown[text] = true
					all = append(all, spelling{text, earlier.letters + string(letter)})
				}
			}
		}
		if len(value) > maxLayered {
			break
		}
	}
	return all
}

// spell applies some escapes to a value, and ignores unknown ones.
func spell(value, letters string) string {
	for _, letter := range letters {
		if escape := escapes[letter]; escape != nil {
			value = escape(value)
		}
	}
	return value
}

func inJSON(s string, escapesHTML bool) string {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(escapesHTML)
	_ = e.Encode(s) // a string always has an encoding
	return unquoted(strings.TrimSpace(b.String()))
}

// unquoted removes the first and the last character.
func unquoted(s string) string { return s[1 : len(s)-1] }

// InMarkdown escapes the syntax of Markdown and HTML.
func InMarkdown(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '<':
			b.WriteString("&lt;")
		case r == '&':
			b.WriteString("&amp;")
		case strings.ContainsRune("\\`*_{}[]()#+!|~>@", r):
			b.WriteRune('\\')
			b.WriteRune(r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

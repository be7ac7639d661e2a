package mask

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A report may indent or join the lines of a value, or put something between them, and the whole value then no longer matches.
// So what each line says is a secret too. That is not the line itself, because "kind: Config" in a kubeconfig is also the
// syntax of other files.

// A lineValue is what one line of a longer value says.
type lineValue struct {
	// key is the name before the value, or "".
	key   string
	value string
}

// lineKey matches the name with which a line of JSON, YAML, TOML, INI or a shell script begins. One of its groups
// has that name. "me:pw" and "aB3=x" have none, because all of such a line may be a credential.
var lineKey = regexp.MustCompile(`^(?:"([^"]*)"\s*[:=]|([\w./-]+)(?::\s|:$|\s+=)|(?:export\s+)?([A-Z_][A-Z0-9_]*|[a-z_][a-z0-9_.-]*)=[^=])`)

// armour matches the lines around a key or a certificate.
var armour = regexp.MustCompile(`^-----[A-Z0-9 ]+-----$`)

// valuesOfLines returns what the lines of a text say. It returns nothing for a single line, or for binary data.
func valuesOfLines(text string) []lineValue {
	if !strings.Contains(strings.TrimSpace(text), "\n") || !utf8.ValidString(text) {
		return nil
	}
	var content lineContent
	for line := range strings.Lines(text) {
		content.read("", strings.TrimPrefix(strings.TrimSpace(line), "- "))
	}
	return append(content.values, content.dataKeys...) // saved files have the numbers of the values, so those stay first
}

// A lineContent collects what the lines of a text say.
type lineContent struct {
	values []lineValue
	// dataKeys holds the keys that may be credentials themselves, such as the tokens in a table of users. Other keys stay
	// readable, because the objects of a report have the same fields as the configuration files in Secrets.
	dataKeys []lineValue
}

// read adds the content of a part of a line that follows a key.
func (c *lineContent) read(key, text string) {
	text = strings.TrimSpace(text)
	if strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
		for item := range strings.SplitSeq(strings.TrimLeft(text, "{[ "), ",") {
			c.read(key, item)
		}
		return
	}
	if m := lineKey.FindStringSubmatch(text); m != nil {
		end := len(m[0])
		if m[3] != "" {
			end = strings.IndexByte(text, '=') + 1 // the match has the first letter of the value too
		}
		name := m[1] + m[2] + m[3]
		if isLikeToken(name) {
			c.dataKeys = append(c.dataKeys, lineValue{value: name})
		}
		c.read(name, text[end:])
		return
	}
	value := strings.TrimLeft(strings.TrimRight(text, `"',;}] `), `"' `)
	hasWord := strings.ContainsFunc(value, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
	if hasWord && !armour.MatchString(value) {
		c.values = append(c.values, lineValue{key, value})
	}
}

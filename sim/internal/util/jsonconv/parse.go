package jsonconv

import (
	"bytes"
	"strconv"
	"strings"
	"unicode/utf8"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/recent"
)

// Parse decodes a JSON object in one pass, as apimachinery's json.Unmarshal would. It returns nil if the text is not
// a valid object, repeats a key, or is nested very deeply. The caller must then use a general decoder.
func Parse(text []byte) map[string]any {
	p := parser{rest: text}
	return p.document()
}

// ParseShared is like Parse, but the field sets in metadata.managedFields come from FieldSet and must not be modified.
// They are often half of an object, and a client sends them back unchanged with every update.
func ParseShared(text []byte) map[string]any {
	p := parser{rest: text, share: true}
	return p.document()
}

var fieldSets recent.Memo[recent.Hash, map[string]any]

// FieldSet is like Parse, for the fieldsV1 of an entry of managedFields. The result is shared and must not be modified.
func FieldSet(text []byte) map[string]any {
	set, _ := fieldSets.Get(recent.Text(text), func() (map[string]any, error) { return Parse(text), nil })
	return set
}

const (
	maxDepth   = 500
	entryDepth = 4 // the object, its metadata, managedFields, and an entry
)

type parser struct {
	rest       []byte
	depth      int
	failed     bool
	share      bool
	inMetadata bool
}

// fail also discards the remaining text, which ends every loop.
func (p *parser) fail() {
	p.failed = true
	p.rest = nil
}

// peek skips white space and returns the next byte, or 0 at the end.
func (p *parser) peek() byte {
	for len(p.rest) > 0 {
		if c := p.rest[0]; c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			return c
		}
		p.rest = p.rest[1:]
	}
	return 0
}

func (p *parser) take(n int) []byte {
	token := p.rest[:n]
	p.rest = p.rest[n:]
	return token
}

func (p *parser) expect(c byte) {
	if p.peek() != c {
		p.fail()
		return
	}
	p.take(1)
}

func (p *parser) enter(bracket byte) {
	p.expect(bracket)
	p.depth++
	if p.depth > maxDepth {
		p.fail()
	}
}

func (p *parser) leave(bracket byte) {
	p.expect(bracket)
	p.depth--
}

func (p *parser) document() map[string]any {
	object := p.object()
	p.peek()
	if p.failed || len(p.rest) > 0 {
		return nil
	}
	return object
}

func (p *parser) value() any {
	switch p.peek() {
	case '{':
		return p.object()
	case '[':
		return p.list()
	case '"':
		return p.text()
	}
	return p.literal()
}

func (p *parser) object() map[string]any {
	object := map[string]any{}
	p.enter('{')
	for count := 1; !p.failed && p.peek() != '}'; count++ {
		if count > 1 {
			p.expect(',')
		}
		key := p.text()
		p.expect(':')
		object[key] = p.member(key)
		if len(object) != count {
			p.fail()
		}
	}
	p.leave('}')
	return object
}

// member reads the value of a key.
func (p *parser) member(key string) any {
	if p.depth == 1 {
		p.inMetadata = key == "metadata"
	}
	if !p.share || !p.inMetadata || p.depth != entryDepth || key != "fieldsV1" || p.peek() != '{' {
		return p.value()
	}
	set := FieldSet(p.take(objectLength(p.rest)))
	if set == nil {
		p.fail()
	}
	return set
}

func (p *parser) list() []any {
	list := []any{}
	p.enter('[')
	for !p.failed && p.peek() != ']' {
		if len(list) > 0 {
			p.expect(',')
		}
		list = append(list, p.value())
	}
	p.leave(']')
	return list
}

func (p *parser) text() string {
	if p.peek() != '"' {
		p.fail()
		return ""
	}
	length, plain := stringLength(p.rest)
	token := p.take(length)
	if plain {
		return string(token[1 : length-1])
	}
	text, ok := unescape(token)
	if !ok {
		text, _ = p.general(token).(string)
	}
	return text
}

// literal reads a number, a boolean or null.
func (p *parser) literal() any {
	token := p.take(max(bytes.IndexAny(p.rest, ",]}"), 0))
	switch string(token) {
	case "null":
		return nil
	case "true":
		return true
	case "false":
		return false
	case "0":
		return int64(0)
	}
	n, err := strconv.ParseInt(string(token), 10, 64)
	if err == nil && token[0] >= '1' { // ParseInt also accepts a plus sign and leading zeros
		return n
	}
	return p.general(token)
}

// general decodes an uncommon token, such as a fraction.
func (p *parser) general(token []byte) (value any) {
	if err := utiljson.Unmarshal(token, &value); err != nil {
		p.fail()
	}
	return value
}

func isPlain(c byte) bool { return c >= ' ' && c < utf8.RuneSelf }

// stringLength measures the quoted string at the start of text. plain means that it is complete and needs no decoding.
func stringLength(text []byte) (length int, plain bool) {
	plain = true
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '"':
			return i + 1, plain
		case c == '\\':
			plain = false
			i++
		case !isPlain(c):
			plain = false
		}
	}
	return len(text), false
}

// objectLength measures the object at the start of text, without validating it.
func objectLength(text []byte) int {
	open := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			length, _ := stringLength(text[i:])
			i += length - 1
		case '{':
			open++
		case '}':
			open--
			if open == 0 {
				return i + 1
			}
		}
	}
	return len(text)
}

// unescaped maps the second byte of the common escapes to their meaning.
var unescaped = [256]byte{'"': '"', '\\': '\\', 'n': '\n', 't': '\t'}

// unescape decodes a quoted string that has only ASCII and common escapes.
func unescape(token []byte) (_ string, ok bool) {
	var text strings.Builder
	text.Grow(len(token))
	for i := 1; i < len(token) && isPlain(token[i]); i++ {
		c := token[i]
		if c == '"' {
			return text.String(), true
		}
		if c == '\\' && i+1 < len(token) {
			i++
			c = unescaped[token[i]]
		}
		if c == 0 {
			break
		}
		text.WriteByte(c)
	}
	return "", false
}

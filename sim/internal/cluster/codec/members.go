package codec

import "bytes"

// A member is one name and value of a JSON object.
type member struct{ name, value []byte }

// membersOf splits a JSON object as a server writes it: without white space, escapes in names or
// repeated names. ok is false for any other text. It does not validate the values.
func membersOf(text []byte) (all []member, ok bool) {
	text = bytes.TrimSpace(text)
	if len(text) < 2 || text[0] != '{' {
		return nil, false
	}
	all = make([]member, 0, 8)
	for at := 1; at < len(text) && text[at] == '"'; {
		colon := endOfString(text, at)
		if colon >= len(text) || text[colon] != ':' {
			return nil, false
		}
		end := endOfValue(text, colon+1)
		m := member{text[at+1 : colon-1], text[colon+1 : end]}
		if end == len(text) || len(m.value) == 0 || bytes.IndexByte(m.name, '\\') >= 0 || has(all, m.name) {
			return nil, false
		}
		if all, at = append(all, m), end+1; text[end] != ',' {
			return all, text[end] == '}' && at == len(text)
		}
	}
	return nil, false
}

func has(all []member, name []byte) bool {
	for _, m := range all {
		if bytes.Equal(m.name, name) {
			return true
		}
	}
	return false
}

// endOfValue returns the index of the byte that follows the value at the given index.
func endOfValue(text []byte, at int) int {
	for depth := 0; at < len(text); at++ {
		switch text[at] {
		case '"':
			if at = endOfString(text, at) - 1; depth == 0 {
				return at + 1
			}
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth < 0 {
				return at
			}
		case ',', ' ', '\t', '\n', '\r':
			if depth == 0 {
				return at
			}
		}
	}
	return len(text)
}

// endOfString returns the index of the byte that follows the string at the given index.
func endOfString(text []byte, at int) int {
	for at++; at < len(text); at++ {
		switch text[at] {
		case '\\':
			at++
		case '"':
			return at + 1
		}
	}
	return len(text)
}

package mask

import (
	"encoding/base64"
	"strings"
)

// maxNesting is how often a text is decoded. A Secret may hold a Docker configuration, which holds a password in base64.
const maxNesting = 2

// minInBinary is the length from which a value does not occur by chance in what a random word encodes.
const minInBinary = 6

// minEncoded is the length of the shortest word that is decoded.
const minEncoded = minInBinary * 4 / 3

var (
	toStandard = strings.NewReplacer("-", "+", "_", "/")
	toURL      = strings.NewReplacer("+", "-", "/", "_")
)

func isBase64(c byte) bool { return isAlphanumeric(c) || strings.IndexByte("+/-_", c) >= 0 }

// mapBase64 applies change to what each word of a text encodes, and encodes the result if that differs.
func mapBase64(text string, change func(decoded string) string) string {
	var out strings.Builder
	done := 0
	for from := 0; from < len(text); from++ {
		to := from
		for to < len(text) && isBase64(text[to]) {
			to++
		}
		if to-from >= minEncoded {
			padding := len(text[to:]) - len(strings.TrimLeft(text[to:], "="))
			if word, isChanged := mapWord(text[from:to], padding > 0, change); isChanged {
				out.WriteString(text[done:from])
				out.WriteString(word)
				done = to + padding
			}
		}
		from = to
	}
	if done == 0 {
		return text
	}
	return out.String() + text[done:]
}

// mapWord tries each alignment, because the word may begin with other letters, such as the "n" of an escaped line break.
func mapWord(word string, isPadded bool, change func(string) string) (_ string, isChanged bool) {
	standard := toStandard.Replace(word)
	for offset := range 4 {
		encoded := standard[offset:]
		if len(encoded)%4 == 1 {
			encoded = encoded[:len(encoded)-1]
		}
		decoded, _ := base64.RawStdEncoding.DecodeString(encoded) // the letters and the length are valid
		changed := change(string(decoded))
		if changed == string(decoded) {
			continue
		}
		same := 0
		for same < min(len(decoded), len(changed)) && decoded[same] == changed[same] {
			same++
		}
		kept := offset + same/3*4
		encoding := base64.RawStdEncoding
		if isPadded || len(encoded)%4 == 0 {
			encoding = base64.StdEncoding
		}
		rest := encoding.EncodeToString([]byte(changed[same/3*3:]))
		if word[kept:] != standard[kept:] {
			rest = toURL.Replace(rest)
		}
		return word[:kept] + rest, true
	}
	return "", false
}

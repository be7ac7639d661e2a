package userfile

import (
	"bytes"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Normalize converts text to UTF-8 with LF line endings and no byte order mark. Like kubectl,
// it recognizes UTF-16 by the byte order mark.
func Normalize(text []byte) []byte {
	if decoded, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), text); err == nil {
		text = decoded
	}
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}

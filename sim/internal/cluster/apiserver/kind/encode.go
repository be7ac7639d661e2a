package kind

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonconv"
)

// AppendJSON encodes decoded JSON (maps, slices, strings, booleans, int64, float64 and nil) and
// panics on other types. Keys are sorted, so equal values have equal bytes.
//
// Encoding is a large part of a request's cost, and AppendJSON is several times faster than
// encoding/json, which uses reflection. The output is identical to encoding/json's, because some
// controllers compare the bytes of a ControllerRevision with those that they sent.
func AppendJSON(dst []byte, v any) []byte {
	switch x := v.(type) {
	case nil:
		return append(dst, "null"...)
	case string:
		return appendString(dst, x)
	case bool:
		return strconv.AppendBool(dst, x)
	case int64:
		return strconv.AppendInt(dst, x, 10)
	case float64:
		return append(dst, Marshal(x)...)
	case map[string]any:
		if frozen.IsSchema(x) {
			return append(dst, frozen.Derive(x, func(m map[string]any) encoding { return appendMap(nil, m) })...)
		}
		return appendMap(dst, x)
	case jsonconv.Raw:
		return append(dst, x...)
	case []any:
		dst = append(dst, '[')
		for i, e := range x {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = AppendJSON(dst, e)
		}
		return append(dst, ']')
	}
	panic(fmt.Sprintf("kind: content holds a %T, which is not decoded JSON", v))
}

// An encoding is the JSON text of a frozen schema.
type encoding []byte

func appendMap(dst []byte, m map[string]any) []byte {
	var few [16]string // avoids an allocation for the usual small maps
	keys := few[:0]
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	dst = append(dst, '{')
	for i, k := range keys {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(appendString(dst, k), ':')
		dst = AppendJSON(dst, m[k])
	}
	return append(dst, '}')
}

// Marshal is json.Marshal for values that can always be encoded. It panics on an error.
func Marshal(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("kind: encoding a %T: %v", v, err))
	}
	return text
}

// plain marks the bytes that need no escaping in a JSON string.
var plain = func() (all [256]bool) {
	for c := ' '; c < utf8.RuneSelf; c++ {
		all[c] = !strings.ContainsRune(`"\<>&`, c)
	}
	return all
}()

func appendString(dst []byte, s string) []byte {
	for i := range len(s) {
		if !plain[s[i]] {
			return append(dst, Marshal(s)...) // rare: the string needs escaping
		}
	}
	return append(append(append(dst, '"'), s...), '"')
}

package memo

import (
	"fmt"
	"hash/maphash"
	"math"
	"math/bits"

	"github.com/vmreplay/vmreplay/sim/internal/util/frozen"
)

// A Hash is a fingerprint of a byte string or of an object's content. Two different values collide
// with probability 2^-64, and a Map holds only a few thousand keys.
type Hash uint64

// seed differs between processes, so nothing may be ordered by a Hash.
var seed = maphash.MakeSeed()

// Text returns the hash of a byte string.
func Text(b []byte) Hash { return Hash(maphash.Bytes(seed, b)) }

// Content returns the hash of decoded JSON, independent of key order. It takes a third of the time
// of encoding the JSON with sorted keys.
func Content(v any) Hash {
	switch x := v.(type) {
	case nil:
		return ofNothing
	case string:
		return ofString(x)
	case bool:
		if x {
			return ofTrue
		}
		return ofFalse
	case int64:
		return mix(ofNumber, Hash(x))
	case float64:
		// JSON does not distinguish 2 from 2.0. A schema does not accept a larger float than this limit as an integer.
		if x == math.Trunc(x) && math.Abs(x) < 1<<53 {
			return mix(ofNumber, Hash(int64(x)))
		}
		return mix(ofFraction, Hash(math.Float64bits(x)))
	case map[string]any:
		if frozen.IsSchema(x) {
			return frozen.Derive(x, ofEntries)
		}
		return ofEntries(x)
	case []any:
		all := ofList
		for _, value := range x {
			all = mix(all, Content(value))
		}
		return all
	}
	panic(fmt.Sprintf("recent: content holds a %T, which is not decoded JSON", v))
}

func ofEntries(m map[string]any) Hash {
	sum := Hash(len(m))
	for key, value := range m {
		sum += mix(ofString(key), Content(value))
	}
	return mix(ofMap, sum)
}

// These tags keep the hashes of other JSON types distinct from those of strings.
var ofNothing, ofTrue, ofFalse, ofNumber, ofFraction, ofMap, ofList = special(1), special(2), special(3), special(4),
	special(5), special(6), special(7)

func special(n Hash) Hash { return mix(ofString("special"), n) }

func ofString(s string) Hash { return Hash(maphash.String(seed, s)) }

// mix combines two hashes. The result depends on their order.
func mix(a, b Hash) Hash {
	high, low := bits.Mul64(uint64(a)^0x9e3779b97f4a7c15, uint64(b)^0xd1b54a32d192ed03)
	return Hash(high ^ low)
}

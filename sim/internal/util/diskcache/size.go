package diskcache

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// A Size is a number of bytes.
type Size int64

// Units of Size.
const (
	KiB Size = 1 << (10 * (iota + 1))
	MiB
	GiB
)

// EnvLimit is the environment variable that replaces DefaultLimit.
const EnvLimit = "VMREPLAY_CACHE_LIMIT"

// DefaultLimit has room for 50 or more programs, which take 20 to 100 MB each.
const DefaultLimit = 5 * GiB

// Limit returns the size limit that the user has set, or DefaultLimit.
func Limit() (Size, error) {
	text := os.Getenv(EnvLimit)
	if text == "" {
		return DefaultLimit, nil
	}
	limit, err := ParseSize(text)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", EnvLimit, err)
	}
	return limit, nil
}

// prefixes are the first letters of the units, in ascending order.
const prefixes = "KMGT"

var sizePattern = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?(?:([` + prefixes + `])(I?)B?|B)$`)

// ParseSize parses a size such as 500MB, 1.5GiB or 2Gi, in any case. Only 0 needs no unit, because a forgotten unit
// would empty the cache.
func ParseSize(text string) (Size, error) {
	if text == "0" {
		return 0, nil
	}
	parts := sizePattern.FindStringSubmatch(strings.ToUpper(text))
	if parts == nil {
		return 0, fmt.Errorf("expected a size such as 500MB or 2GiB, or 0, found %q", text)
	}
	bytes, _ := strconv.ParseFloat(parts[1], 64) // an overflow gives infinity
	if parts[2] != "" {
		base := 1000.0
		if parts[3] != "" {
			base = 1024
		}
		bytes *= math.Pow(base, float64(1+strings.Index(prefixes, parts[2])))
	}
	if bytes >= math.MaxInt64 {
		return 0, fmt.Errorf("expected a size below 8000000TiB, found %q", text)
	}
	return Size(math.Round(bytes)), nil
}

// String formats the size in a binary unit.
func (s Size) String() string {
	if s < KiB {
		return fmt.Sprintf("%d B", int64(s))
	}
	value, unit := float64(s)/1024, 0
	for ; value >= 1024 && unit < len(prefixes)-1; unit++ {
		value /= 1024
	}
	return fmt.Sprintf("%.1f %ciB", value, prefixes[unit])
}

package values

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A namer gives each site names and ports that no other site has, so that changes to several fields can be
// combined. For example, the first two values of a field secretName may be secretname-3a and secretname-3b.
// Sites are numbered in the order of their first use.
type namer struct {
	serials int // how many sites have a number
}

// serialOf returns a number that no other site has.
func (n *namer) serialOf(s *site) int {
	if s.serial == 0 {
		n.serials++
		s.serial = n.serials
	}
	return s.serial
}

// suffix returns a short text that is unique to the ith value of a site.
func (n *namer) suffix(s *site, i int) string { return fmt.Sprintf("%d%c", n.serialOf(s), 'a'+i) }

// uniqueName returns a DNS label that is unique to the ith value of a site.
func (n *namer) uniqueName(s *site, i int) string {
	name := s.name
	if name == "name" && s.parent.name != "metadata" {
		name = s.parent.name
	}
	name = stem(name) + "-" + n.suffix(s, i)
	mask.Public(name)
	return name
}

func (n *namer) uniquePort(s *site, i int) int64 {
	return int64(firstPort + (n.serialOf(s)*variants+i)%portRange)
}

// expand replaces the placeholders in the ith value of a site.
func (n *namer) expand(text string, s *site, i int) string {
	if !strings.Contains(text, "$") {
		return text
	}
	if text == "$STORAGE" {
		var current string
		eachValue(nil, s.value, func(p delta.Path, v any) {
			if p[len(p)-1].Key == "storage" {
				current = asString(v)
			}
		})
		return asString(quantities("", current)[i%2])
	}
	text = strings.ReplaceAll(text, "$NAME", n.uniqueName(s, i))
	text = strings.ReplaceAll(text, "$FIRST", n.uniqueName(s, 0))
	text = strings.ReplaceAll(text, "$ID", n.suffix(s, i))
	return strings.ReplaceAll(text, "$PORT", strconv.FormatInt(n.uniquePort(s, i), 10))
}

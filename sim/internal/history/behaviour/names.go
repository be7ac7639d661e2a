package behaviour

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/finding/cause"
)

// names makes the texts of a run independent of the names that the run has drawn at random.
type names struct {
	// aliases replaces a name that the user has drawn with its kind and number, and any other drawn name with its kind.
	aliases substitution
	// users replaces all of the user's names and aliases with "*".
	users substitution
}

// namesOf returns the names of each run. A name is drawn if only one attempt has it, so no alphabet or pattern is assumed.
// With a single attempt, a name of the user is drawn if only one side has it.
func namesOf(attempts []SeededPair) [][2]names {
	all := make([][2]names, len(attempts))
	for _, byUser := range []bool{true, false} { // the user's names first, because the operator derives its own from them
		if !byUser && len(attempts) == 1 {
			break
		}
		created := make([][2][]creation, len(attempts))
		holders := map[string]int{} // a set of bits
		for i, attempt := range attempts {
			for side, r := range attempt {
				created[i][side] = r.creations(byUser, all[i][side].aliases)
				for _, c := range created[i][side] {
					holders[c.role] |= holder(len(attempts), i, side)
				}
			}
		}
		for i, sides := range created {
			for side, own := range sides {
				all[i][side].add(own, byUser, func(c creation) bool { return holders[c.role] == holder(len(attempts), i, side) })
			}
		}
	}
	return all
}

func holder(attempts, attempt, side int) int {
	if attempts == 1 {
		return 1 << side
	}
	return 1 << attempt
}

func (n *names) add(created []creation, byUser bool, isDrawn func(creation) bool) {
	counts := map[string]int{}
	for _, c := range created {
		alias := c.name
		if isDrawn(c) {
			counts[c.label]++
			if alias = "<" + c.label + ">"; byUser {
				alias = fmt.Sprintf("<%s-%d>", c.label, counts[c.label])
			}
			n.aliases.add(c.name, alias)
		}
		if byUser {
			n.users.add(alias, "*")
		}
	}
}

// A creation is the first use of a name. role is the name without the parts that are already known to be generated.
type creation struct{ name, role, label string }

func (r *Observation) creations(byUser bool, known substitution) (all []creation) {
	seen := map[string]bool{}
	for i := range r.to() {
		step := &r.Trace.Steps[i]
		for _, c := range step.Changes {
			if c.Before != nil || c.After == nil || cause.IsHeartbeat(c) || seen[c.Ref.Name] || byUser != (step.Point.Process == engine.User) {
				continue
			}
			one := creation{name: c.Ref.Name, role: c.Ref.Name, label: strings.ToLower(c.Ref.Kind)}
			if !byUser {
				one.role = state.Role(known.apply(one.name))
			} else if i < r.From { // the revisions may have run different specs before
				one.label = "earlier-" + one.label
			}
			seen[one.name], all = true, append(all, one)
		}
	}
	return all
}

// A substitution replaces whole words, the longest first.
type substitution [][2]string

func (s *substitution) add(from, to string) {
	at := sort.Search(len(*s), func(i int) bool { return len((*s)[i][0]) < len(from) })
	*s = slices.Insert(*s, at, [2]string{from, to})
}

func (s substitution) apply(text string) string {
	isBorder := func(i int) bool { return i < 0 || i >= len(text) || separatesWords(rune(text[i])) }
	for _, one := range s {
		from, to := one[0], one[1]
		for at := 0; from != "" && strings.Contains(text[at:], from); {
			if at += strings.Index(text[at:], from); isBorder(at-1) && isBorder(at+len(from)) {
				text, at = text[:at]+to+text[at+len(from):], at+len(to)
			} else {
				at++
			}
		}
	}
	return text
}

// mapTexts returns a copy of a decoded JSON value with other strings. ofKey may be nil.
func mapTexts(value any, ofKey, ofValue func(string) string) any {
	switch v := value.(type) {
	case string:
		return ofValue(v)
	case []any:
		items := make([]any, len(v))
		for i := range v {
			items[i] = mapTexts(v[i], ofKey, ofValue)
		}
		return items
	case map[string]any:
		fields := make(map[string]any, len(v))
		for _, key := range slices.Sorted(maps.Keys(v)) { // two keys may become one
			name := key
			if ofKey != nil {
				name = ofKey(key)
			}
			fields[name] = mapTexts(v[key], ofKey, ofValue)
		}
		return fields
	}
	return value
}

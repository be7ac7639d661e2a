package syntax

import (
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Duration returns a field for a duration of virtual time with the minimum least.
func (r *Reader) Duration(name, about string, to *time.Duration, least time.Duration) Field {
	return Field{
		Name: name, About: about, Type: "a duration like 250ms, 61s or 1m30s",
		Schema: func() Schema { return Schema{"type": "string", "pattern": "^" + durationPattern} },
		Read:   func(n *yaml.Node) { *to = r.duration(n, name, least) },
		Write:  written(to, writeDuration),
	}
}

// Span is like Duration, but the value must not exceed the length of the run.
func (r *Reader) Span(name, about string, to *time.Duration, least time.Duration) Field {
	return r.Duration(name, about, to, least).Then(func(n *yaml.Node) { r.beforeEnd(n, name, *to) })
}

func writeDuration(d time.Duration) any { return ShortDuration(d) }

// Offset returns a field for a non-zero duration that may be negative.
func (r *Reader) Offset(name, about string, to *time.Duration) Field {
	return Field{
		Name: name, About: about, Type: "an offset like 30s or -30s",
		Schema: func() Schema { return Schema{"type": "string", "pattern": "^-?" + durationPattern} },
		Read: func(n *yaml.Node) {
			text := r.ReadText(n, name)
			v, err := time.ParseDuration(text.Text)
			if text.Text != "" && (err != nil || v == 0) {
				r.Errorf(text.Pos, "%s: expected an offset like 30s or -30s, found %q", name, text.Text)
			}
			*to = v
		},
		Write: written(to, writeDuration),
	}
}

// duration reads a duration. It returns 0 after reporting an error.
func (r *Reader) duration(n *yaml.Node, what string, least time.Duration) time.Duration {
	at := r.Pos(n)
	n = resolve(n)
	if n.Kind != yaml.ScalarNode || isNull(n) {
		r.Errorf(at, "%s: expected a duration like 61s, found %s", what, Describe(n))
		return 0
	}
	v, err := time.ParseDuration(n.Value)
	switch {
	case err != nil && (n.ShortTag() == "!!int" || n.ShortTag() == "!!float"):
		r.Errorf(at, "%s: expected a duration like 61s, found %s without a unit", what, Describe(n))
	case err != nil:
		r.Errorf(at, "%s: expected a duration like 61s, 250ms or 1m30s, found %s", what, Describe(n))
	case v < 0:
		r.Errorf(at, "%s: %s is negative", what, n.Value)
	case v < least:
		r.Errorf(at, "%s: %s is too short: expected more than 0", what, n.Value)
	default:
		r.Lasts += v
		return v
	}
	return 0
}

// An Instant is a point in virtual time: an offset from the start of the run, or the time of the
// named timeline event.
type Instant struct {
	Offset time.Duration
	Event  string
	Pos    Pos
}

// Instant returns a field for an offset from the start of the run or the name of an event.
func (r *Reader) Instant(name, about string, to *Instant) Field {
	return Field{
		Name: name, About: about, Type: "a duration since the start of the run, or the name of an event",
		Schema: textSchema,
		Read:   func(n *yaml.Node) { *to = r.instant(n, name) },
	}
}

func (r *Reader) instant(n *yaml.Node, what string) Instant {
	if LooksLikeDuration(resolve(n).Value) || resolve(n).Kind != yaml.ScalarNode {
		offset := r.duration(n, what, 0)
		r.beforeEnd(n, what, offset)
		return Instant{Offset: offset, Pos: r.Pos(n)}
	}
	event := r.ReadText(n, what)
	r.Refer(event, "event", &r.Events)
	return Instant{Event: event.Text, Pos: event.Pos}
}

// LooksLikeDuration distinguishes durations from event names, which start with a letter.
func LooksLikeDuration(s string) bool {
	return s != "" && strings.ContainsRune("0123456789+-.", rune(s[0]))
}

// beforeEnd reports an error if offset is after the end of the run. It defers the check until the
// length of the run is known.
func (r *Reader) beforeEnd(n *yaml.Node, what string, offset time.Duration) {
	at, text := r.Pos(n), resolve(n).Value
	r.Later(func() {
		if r.Until > 0 && offset > r.Until {
			r.Errorf(at, "%s: %s is beyond the end of the run: until is %s", what, text, ShortDuration(r.Until))
		}
	})
}

// ShortDuration formats a duration without trailing zero units: 5m instead of 5m0s.
func ShortDuration(v time.Duration) string {
	s := v.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

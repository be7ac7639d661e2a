package behaviour

import (
	"reflect"
	"slices"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/operator/bugreport"
)

// redact hides credentials, because differences are posted in pull requests.
func (d Delta) redact(attempts []SeededPair) {
	secrets := slices.Concat(attempts[0][base].secrets(), attempts[0][head].secrets())
	own := attempts[len(attempts)-1][head].Redact
	hide := func(text string) string {
		if own != nil {
			text = own(text)
		}
		return bugreport.Redact(text, secrets...)
	}
	for _, one := range d {
		found := one.Found
		if one.Subject != "" {
			one.Subject = hide(one.Subject)
		}
		one.Expected, one.Found = mapTexts(one.Expected, nil, hide), mapTexts(found, nil, hide)
		one.Difference = redacted(one.Difference)
		one.isExact = one.isExact && reflect.DeepEqual(found, one.Found)
	}
}

// secrets returns every revision of the run's Secrets, without the words that other objects have in their kinds and API groups.
func (r *Observation) secrets() []map[string]any {
	var all, public []map[string]any
	add := func(changes []engine.Change) {
		for _, c := range changes {
			switch {
			case c.After == nil:
			case c.Ref.Kind == "Secret":
				all = append(all, c.After.Content())
			case c.Before == nil:
				public = append(public, c.After.Content())
			}
		}
	}
	add(r.Trace.Given)
	for i := range r.to() {
		add(r.Trace.Steps[i].Changes)
	}
	return bugreport.WithoutPublicWords(all, public)
}

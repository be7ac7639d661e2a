package behaviour

import (
	"reflect"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// redact hides credentials, because differences are posted in pull requests, and because no check may demand a masked value.
func (d Delta) redact(attempts []SeededPair) {
	attempts[0][base].learnSecrets()
	attempts[0][head].learnSecrets()
	for _, one := range d {
		found := one.Found
		if one.Subject != "" {
			one.Subject = mask.Foreign(one.Subject)
		}
		one.Expected = mapTexts(one.Expected, nil, mask.Foreign)
		one.Found = mapTexts(found, nil, mask.Foreign)
		one.Difference = one.WithoutSecretData()
		one.isExact = one.isExact && reflect.DeepEqual(found, one.Found)
	}
}

// learnSecrets tells package mask the Secrets of the run, which may come from the cache of an earlier command.
func (r *Observation) learnSecrets() {
	learn := func(changes []engine.Change) {
		for _, c := range changes {
			mask.Public(c.Ref.Name)
			if c.After != nil && c.Ref.Kind == "Secret" {
				mask.LearnSecret(c.After.Content())
			}
		}
	}
	learn(r.Trace.Given)
	for i := range r.to() {
		learn(r.Trace.Steps[i].Changes)
	}
}

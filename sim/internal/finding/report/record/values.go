package record

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
)

// addInitialObjects stores the initial objects as blobs, so that reads can refer to them.
func (b *builder) addInitialObjects() {
	for _, c := range b.source.Trace.Given {
		if c.After != nil {
			b.blobs.object(c.After)
		}
	}
}

// values records how the values that the conditions read change during the run.
func (b *builder) values() {
	w := state.Objects{}
	w.Apply(b.source.Trace.Given)
	last := make([]*Values, len(b.source.Conditions))
	b.evaluate(w, -1, last)
	for i := range b.source.Trace.Steps {
		changes := b.source.Trace.Steps[i].Changes
		w.Apply(changes)
		if len(changes) > 0 {
			b.evaluate(w, i, last)
		}
	}
}

func (b *builder) evaluate(w state.Objects, step int, last []*Values) {
	for i, c := range b.source.Conditions {
		v := &Values{Step: step, Check: c.Check, Reads: []string{}}
		// The error is ignored: it means that a value is absent, which v.Reads already shows.
		v.Holds, _ = c.Program.Eval(w)
		for _, value := range c.Program.Values(w) {
			v.Reads = append(v.Reads, value.String())
		}
		if last[i] != nil && last[i].Holds == v.Holds && slices.Equal(last[i].Reads, v.Reads) {
			continue
		}
		last[i] = v
		b.out.Values = append(b.out.Values, *v)
	}
}

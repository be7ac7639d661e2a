package inputs

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/history"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/simrun"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
)

// Contents returns a need for other data in each Secret and ConfigMap that a script adds, for a run in which the operator
// does not work. The candidates have the keys that the code of that run has looked up.
func (s *Surroundings) Contents(script *history.Script, run *simrun.Result) (all []history.Need) {
	var keys []string
	for _, lookup := range s.Code().Lookups(run.Blocks, "Data") {
		if discover.IsDataKey(lookup.Key) {
			keys = append(keys, lookup.Key)
		}
	}
	for _, in := range s.Inputs(script, run) {
		object := objectOf(in.Manifest)
		isUsual := slices.ContainsFunc(s.target.Dependencies, func(d history.Dependency) bool { return jsonobj.SameObject(d.Manifest, in.Manifest) })
		if in.IsChild || isUsual || !object.HoldsData() {
			continue
		}
		all = append(all, history.Need{Key: fmt.Sprint("content ", in, keys), Candidates: sync.OnceValue(func() []history.Supply {
			return s.contentsOf(object, keys)
		})})
	}
	return all
}

// contentsOf returns a Secret or ConfigMap with some more keys: with placeholders, with a certificate in every key that
// has plain text, and with a URL in those.
func (s *Surroundings) contentsOf(object discover.Object, keys []string) (all []history.Supply) {
	complete := object.WithKeys(keys...)
	if len(complete.Data()) > len(object.Data()) {
		all = append(all, history.Supply{Manifest: complete.Manifest(), Note: "with the keys " + strings.Join(keys, ", ")})
	}
	for _, content := range []struct{ note, value string }{{"with a valid certificate", s.validCertificate()}, {"with a URL", discover.OtherValues[0]}} {
		data := complete.Data()
		for key, text := range data {
			if !strings.HasPrefix(text, pemStart) && !json.Valid([]byte(text)) {
				data[key] = content.value
			}
		}
		filled := complete.WithData(data)
		all = append(all, history.Supply{Manifest: filled.Manifest(), Note: content.note})
	}
	return all
}

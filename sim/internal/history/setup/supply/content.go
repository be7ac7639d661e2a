package supply

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// Contents returns a need for other data in each Secret and ConfigMap that a script adds, for a run in which the operator
// does not work. The candidates have the keys that the code of that run has looked up. A custom object of another
// controller needs to be ready, with its results.
func (s *Vicinity) Contents(script *action.Script, run *run.Result) (all []action.Offer) {
	keys, end := DataKeys(s.Code, run), s.readingOf(run).ledger.End()
	for _, in := range s.Inputs(script, run) {
		object := objectOf(in.Manifest)
		isUsual := slices.ContainsFunc(s.target.Dependencies, func(d action.Dependency) bool { return jsonobj.SameObject(d.Manifest, in.Manifest) })
		if !in.IsChild && !isUsual && !end.Holding(in.Manifest).IsWrittenByOperator() {
			all = append(all, s.readiness(in)...)
		}
		if in.IsChild || isUsual || !object.HoldsData() {
			continue
		}
		all = append(all, action.Offer{Key: fmt.Sprint("content ", in, keys), Candidates: sync.OnceValue(func() []action.SuppliedObject {
			return s.contentsOf(object, keys)
		})})
	}
	return all
}

// readiness returns the need of an input for a status with results, unless the input has that status or cannot get one.
func (s *Vicinity) readiness(in action.Input) []action.Offer {
	results := s.Results(in)
	if results.Ready.Fields == nil || in.Manifest["status"] != nil && !results.AreNew {
		return nil
	}
	supply := action.SuppliedObject{Manifest: jsonobj.WithKey(in.Manifest, "status", results.Ready.Fields), Note: results.Ready.Name}
	return []action.Offer{{Key: fmt.Sprint("ready ", in), Candidates: func() []action.SuppliedObject { return []action.SuppliedObject{supply} }}}
}

// renewal returns the departure that gives each key of a Secret or ConfigMap a new value, also those that the code looks up
// and does not find. Unlike action.Rotation, it keeps a certificate, a document or a number valid.
func renewal(in action.Input) []action.Departure {
	object := objectOf(in.Manifest).WithKeys(in.Keys...)
	data := object.Data()
	for key, text := range data {
		_, notNumber := strconv.Atoi(text)
		switch {
		case strings.HasPrefix(text, pemStart+"CERTIFICATE"):
			data[key] = strings.TrimSpace(text) + "\n" + text
		case notNumber != nil && json.Valid([]byte(text)) || strings.Contains(text, "\n"):
			data[key] += "\n"
		default:
			data[key] += "0"
		}
	}
	d, renewed := action.Departure{Input: in, State: action.Changed}, object.WithData(data)
	for _, key := range slices.Sorted(maps.Keys(data)) {
		d.Changes = append(d.Changes, delta.FieldChange{Path: delta.PathOf("data", key), Value: jsonobj.Field(renewed.Object, "data", key)})
	}
	return []action.Departure{d}
}

// contentsOf returns a Secret or ConfigMap with some more keys: with placeholders, with a certificate in every key that
// has plain text, and with a URL in those.
func (s *Vicinity) contentsOf(object objects.RepositoryObject, keys []string) (all []action.SuppliedObject) {
	complete, added := WithKeys(keys)(object)
	if added != "" {
		all = append(all, action.SuppliedObject{Manifest: complete.Manifest(), Note: "with " + added})
	}
	for _, content := range []struct{ note, value string }{{"with a valid certificate", s.validCertificate()}, {"with a URL", objects.OtherValues[0]}} {
		data := complete.Data()
		for key, text := range data {
			if !strings.HasPrefix(text, pemStart) && !json.Valid([]byte(text)) {
				data[key] = content.value
			}
		}
		filled := complete.WithData(data)
		all = append(all, action.SuppliedObject{Manifest: filled.Manifest(), Note: content.note})
	}
	return all
}

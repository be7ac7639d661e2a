package supply

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/selection"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/history/setup/diagnose"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/delta"
)

// maxCandidates is how many objects are tried for one need.
const maxCandidates = 3

// Needs returns the needs of a run with their candidates, for a search. It leaves out the operator's searches for its own
// children. The needs to which a spec has given their name or selector come first.
func (s *Vicinity) Needs(run *run.Result) []action.Offer {
	r := s.readingOf(run)
	var named, others []action.Offer
	given, seen := r.textsOfSpecs(), map[string]bool{}
	for _, lacked := range r.needsOf(r.reads) {
		want, read, texts := lacked.Want, lacked.read, textsOf(&lacked.read)
		if read.Kind == s.target.Kind() {
			continue
		}
		isResult := r.namer(read.Name) != nil // such an object may matter only now, so an earlier supply says nothing
		isGiven := isResult || slices.ContainsFunc(texts, func(text string) bool { return given[text] })
		need := action.Offer{
			Key: fmt.Sprint(want.Kind, want, read.Fields), IsList: read.Name == "", MayBeOwn: len(texts) > 0 && !isGiven,
			Candidates: sync.OnceValue(func() []action.SuppliedObject { return s.candidates(want, read.Fields) }),
		}
		if isResult {
			need.Key += " as a result"
		}
		switch {
		case seen[need.Key] || need.MayBeOwn && r.seeksChild(&read) && (!s.SuppliesLeftovers || need.IsList):
		case isGiven:
			named = append(named, need)
		default:
			others = append(others, need)
		}
		seen[need.Key] = true
	}
	return append(named, others...)
}

// textsOfSpecs returns the strings in the specs of the custom objects, other than the sample's own name.
func (r *reading) textsOfSpecs() map[string]bool {
	all := map[string]bool{}
	for _, o := range r.ledger.Objects {
		if o.Custom {
			for _, text := range jsonobj.Texts(o.Content()["spec"]) {
				all[text] = text != r.sample.GetName()
			}
		}
	}
	return all
}

// seeksChild reports whether a name or a selector is derived from the name of a custom object, or selects a kind that the operator
// creates. No other client would write such an object.
func (r *reading) seeksChild(read *diagnose.Read) bool {
	texts := strings.Join(textsOf(read), " ")
	return slices.ContainsFunc(r.ledger.Objects, func(o *state.Object) bool {
		return o.IsSpec() && state.HasWord(texts, o.Ref.Name, nil) ||
			read.Name == "" && o.Creator() == state.ByOperator && jsonobj.KindOf(o.Content()) == read.Kind
	})
}

// candidates returns valid objects that satisfy a want and a selector by fields. The repository's objects come first.
func (s *Vicinity) candidates(want discover.Want, byFields string) (all []action.SuppliedObject) {
	found, _ := s.Operator.Supplies(s.sample, want) // nothing satisfies a selector that contradicts itself
	for _, candidate := range found {
		manifest := candidate.Object.Manifest()
		isRepeated := slices.ContainsFunc(all, func(other action.SuppliedObject) bool { return jsonobj.Equal(other.Manifest, manifest) })
		if isRepeated || len(all) == maxCandidates || manifest["status"] != nil && want.Kind.Custom && !s.hasStatusSubresource(manifest) {
			continue
		}
		supply := action.SuppliedObject{Manifest: manifest}
		if want.Selector != "" {
			supply.Note = "with labels that match " + want.Selector
		}
		for _, related := range candidate.Related {
			supply.Objects = append(supply.Objects, related.Manifest())
		}
		all = append(all, supply)
	}
	for i := range all {
		all[i].Changes = s.indexed(all[i].Manifest, byFields)
	}
	return all
}

// indexed returns the changes with which an object probably matches a selector by fields. The name of an index is free,
// but by convention it is the path of the indexed field, or ends in that field's name.
func (s *Vicinity) indexed(manifest map[string]any, byFields string) (all []delta.FieldChange) {
	selector, err := fields.ParseSelector(byFields)
	if err != nil {
		return nil
	}
	for _, r := range selector.Requirements() {
		if r.Operator == selection.NotEquals {
			continue
		}
		index, value := strings.TrimPrefix(r.Field, "."), path.Base(r.Value) // the value may begin with a namespace
		if !state.IsCustom(manifest) {
			if strings.HasPrefix(index, "spec.") {
				all = append(all, delta.FieldChange{Path: delta.PathOf(strings.Split(index, ".")...), Value: value})
			}
		} else if f := fieldLike(index, s.fieldsOf(manifest)); f != nil {
			all = append(all, delta.FieldChange{Path: f.Path, Value: value, With: f.Values[0].With})
		}
	}
	return all
}

// fieldLike returns the shallowest text field whose path has all words of an index's name, or nil.
func fieldLike(index string, all []delta.FieldChanges) (found *delta.FieldChanges) {
	for i := range all {
		f := &all[i]
		_, isText := f.Values[0].Value.(string)
		own := state.Words(f.Path.String())
		lacksWord := slices.ContainsFunc(state.Words(index), func(word string) bool { return !slices.Contains(own, word) })
		isBetter := found == nil || len(f.Path) < len(found.Path) || len(f.Path) == len(found.Path) && f.Path[len(f.Path)-1].Key == "name"
		if isText && !lacksWord && f.Path[0].Key == "spec" && isBetter {
			found = f
		}
	}
	return found
}

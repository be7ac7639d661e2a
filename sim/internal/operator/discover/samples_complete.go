package discover

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
)

// ruleLiteral matches a string or an integer in a CEL validation rule.
var ruleLiteral = regexp.MustCompile(`'([^'\\]*)'|"([^"\\]*)"|\b(\d+)\b`)

// fromRules returns a value that the validation rules of a string or an integer name, such as 24h for
// self >= duration('24h'), or nil.
func (a synthesizer) fromRules(s *schema) any {
	var values []any
	for _, rule := range s.XValidations {
		for _, found := range ruleLiteral.FindAllStringSubmatch(rule.Rule, -1) {
			if n, err := strconv.ParseInt(found[3], 10, 64); err == nil && s.Type == "integer" {
				values = append(values, n, n+1)
			} else if text := found[1] + found[2]; text != "" && s.Type == "string" {
				values = append(values, text, text+"example")
			}
		}
	}
	if len(values) == 0 || a < plainAttempts {
		return nil
	}
	return values[int(a-plainAttempts)%len(values)]
}

// completedSample returns the first sample of the repository that lacks only required fields of its spec, with the values of a
// synthesized object. Such a sample is older than its CRD, but it names the objects that the operator needs.
func completedSample(repo *repository, kind, synthesized Object, crds []Object) (_ Sample, ok bool) {
	required, _ := synthesized.Object["spec"].(map[string]any)
	for _, o := range repo.objects {
		if !definesKindOf(kind, o) || !repo.locateObject(o).isSamples() || repo.locateObject(o).isInvalid() {
			continue
		}
		o, _ = asCreated(o, crds) // it is validated below
		spec, _ := o.Object["spec"].(map[string]any)
		if len(spec) == 0 {
			continue
		}
		var added []string
		for _, name := range slices.Sorted(maps.Keys(required)) {
			if spec[name] == nil {
				spec[name], added = required[name], append(added, "spec."+name)
			}
		}
		if validateCustom(kind, o) == nil {
			return Sample{Object: o, Related: repo.relatedObjects(o, crds), completed: added}, true
		}
	}
	return Sample{}, false
}

// inventedSample returns a sample for a kind of which the repository has no valid one.
func inventedSample(repo *repository, kind Object, crds []Object) (_ Sample, ok bool) {
	o, ok := synthesizeWithin(kind, 0, plainAttempts)
	if ok { // baselines depend on this sample
		return Sample{Object: o, Synthesized: true}, true
	}
	o, ok = synthesizeWithin(kind, plainAttempts, maxAttempts)
	if s, isValid := completedSample(repo, kind, o, crds); isValid {
		return s, true
	}
	return Sample{Object: o, Synthesized: true}, ok
}

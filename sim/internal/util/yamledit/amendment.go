package yamledit

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// An Amendment holds entries to add to the text of a scenario, such as the check for the symptom of a bug report.
type Amendment struct {
	// Checks follow those of the scenario.
	Checks []any
	// Objects exist from the start. They replace the scenario's objects with the same names.
	Objects []map[string]any
}

// Apply returns a scenario with the entries. The zero Amendment leaves the text as it is.
func (a Amendment) Apply(scenario []byte) ([]byte, error) {
	if len(a.Checks)+len(a.Objects) == 0 {
		return scenario, nil
	}
	doc, err := Parse(scenario)
	if err != nil {
		return nil, err
	}
	if len(a.Checks) > 0 {
		Append(doc.Root, "expect", a.Checks, "verdicts")
	}
	if len(a.Objects) > 0 {
		given := Field(doc.Root, "given")
		var objects []map[string]any
		if list := Field(given, "objects"); list != nil {
			if err := list.Decode(&objects); err != nil {
				return nil, err
			}
		}
		for _, added := range a.Objects {
			objects = append(slices.DeleteFunc(objects, func(other map[string]any) bool { return nameOf(other) == nameOf(added) }), added)
		}
		Set(given, "objects", objects, "")
	}
	return doc.Bytes()
}

// An objectName identifies an object within a scenario.
type objectName struct{ kind, namespace, name string }

func nameOf(object map[string]any) objectName {
	o := unstructured.Unstructured{Object: object}
	return objectName{o.GetKind(), o.GetNamespace(), o.GetName()}
}

package discover

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
)

// refused says what the server has against an object of a kind, or would drop of it: what
// documentation shows of an older version has fields that nobody reads any more. Nothing is
// said where a webhook converts it first.
func validateCustom(kind, o Object) error {
	r, err := crd.Define(kind.Object)
	if err != nil {
		return err
	}
	if spec, given := o.Object["spec"]; given && spec == nil {
		return errors.New("the specification is left out") // as documentation does
	}
	return validateAs(&r, o)
}

// unfit says what the server has against an object of one of Kubernetes' own kinds.
func validateBuiltin(o Object) error {
	served := builtinResource(o)
	if served == nil {
		return nil
	}
	o.Unstructured = *o.DeepCopy()
	moveStringData(&o)
	return validateAs(served, o)
}

func validateAs(r *apiserver.Resource, o Object) (err error) {
	content := o.DeepCopy()
	content.SetUID("any")
	if content.SetNamespace(""); r.Namespaced {
		content.SetNamespace(o.NamespaceOrDefault())
	}
	stored := content.Object
	if version := o.GroupVersionKind().Version; version != r.Version {
		for _, view := range r.Views {
			if view.Version == version && view.Converter.Name != "" {
				return nil
			}
			if view.Version == version {
				if stored, err = view.In(stored); err != nil {
					return err
				}
			}
		}
	}
	text, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	if odd := r.Rules.Code().Codec.Odd(text); len(odd) > 0 {
		return errors.New(strings.Join(odd, ", "))
	}
	_, err = r.Rules.Create(stored, nil)
	return err
}

package objects

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/crd"
)

// ValidateCustom returns an error if the API server would reject a custom resource or prune any of
// its fields. Documentation of older versions has fields that the operator no longer reads.
func ValidateCustom(kind, o RepositoryObject) error {
	r, err := crd.Define(kind.Object)
	if err != nil {
		return err
	}
	if spec, given := o.Object["spec"]; given && spec == nil {
		return errors.New("spec is empty") // documentation often abbreviates it
	}
	return validateAs(&r, o)
}

// ValidateBuiltin returns an error if the API server would reject an object of a built-in kind or
// prune any of its fields. It returns nil for other kinds.
func ValidateBuiltin(o RepositoryObject) error {
	served := BuiltinResource(o)
	if served == nil {
		return nil
	}
	o.Unstructured = *o.DeepCopy()
	MoveStringData(&o)
	return validateAs(served, o)
}

func validateAs(r *apiserver.Resource, o RepositoryObject) (err error) {
	content := o.DeepCopy()
	content.SetUID("any")
	content.SetNamespace("")
	if r.Namespaced {
		content.SetNamespace(o.NamespaceOrDefault())
	}
	stored := content.Object
	if version := o.GroupVersionKind().Version; version != r.Version {
		for _, view := range r.Views {
			switch {
			case view.Version != version:
			case view.Resource != nil:
				return validateAs(view.Resource, o)
			default:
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
	if unknown := r.Rules.Code().Codec.Odd(text); len(unknown) > 0 {
		return errors.New(strings.Join(unknown, ", "))
	}
	_, err = r.Rules.Create(stored, nil)
	return err
}

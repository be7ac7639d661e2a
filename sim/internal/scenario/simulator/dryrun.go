package simulator

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/event"
)

// dryRunObjects loads all objects of a scenario into a scratch API server, so that invalid ones are
// reported as errors in the file before any run.
func dryRunObjects(s *scenario.Scenario, kinds []apiserver.Resource) error {
	api := apiserver.New(apiserver.Options{Resources: kinds})
	var problems scenario.Errors
	for i := range s.Given.Objects {
		problems = append(problems, dryRunObject(api, kinds, &s.Given.Objects[i])...)
	}
	for i := range s.Timeline {
		if apply, ok := s.Timeline[i].Do.(*event.Apply); ok && !awaitsCRD(api, kinds, apply.Object.Content) {
			problems = append(problems, dryRunObject(api, kinds, apply.Object)...)
		}
	}
	return problems.OrNil()
}

func dryRunObject(api *apiserver.Server, kinds []apiserver.Resource, o *scenario.Object) scenario.Errors {
	stored, err := api.Load(o.Content)
	if err != nil {
		return validationErrors(o, err)
	}
	known := stored.Content()
	if version := otherCRDVersion(kinds, o.Content); version != nil { // the storage version may lack fields that this one has
		if known, err = version.Conform(o.Content, false); err != nil {
			return validationErrors(o, err)
		}
	}
	return unknownFields(o, "", o.Content, known)
}

// otherCRDVersion returns the version of a CRD that an object is written in, or nil if that is the
// storage version.
func otherCRDVersion(kinds []apiserver.Resource, content map[string]any) *apiserver.Resource {
	gvk := (&unstructured.Unstructured{Object: content}).GroupVersionKind()
	for i := range kinds {
		for _, view := range kinds[i].Views {
			if view.Resource != nil && view.Resource.GVK() == gvk {
				return view.Resource
			}
		}
	}
	return nil
}

// wholeObject is the field that the server names in a validation cause about the whole object.
const wholeObject = "<nil>"

// validationErrors converts the server's rejection of an object into errors at the positions of the
// offending fields.
func validationErrors(o *scenario.Object, err error) scenario.Errors {
	const refuses = "the API server refuses this object: "
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.ErrStatus.Details == nil || len(status.ErrStatus.Details.Causes) == 0 {
		return scenario.Errors{{Pos: o.Pos, Message: refuses + err.Error()}}
	}
	var all scenario.Errors
	causes := status.ErrStatus.Details.Causes
	for _, c := range causes {
		if c.Field == wholeObject && len(causes) > 1 {
			continue // this cause only says that CEL rules were skipped because of the other causes
		}
		text := fmt.Sprintf("%s%d %s: %s: %s", refuses, status.ErrStatus.Code, status.ErrStatus.Reason, cmp.Or(c.Field, "the object"), c.Message)
		all = append(all, &scenario.Error{Pos: o.At(c.Field), Message: text})
	}
	return all
}

// isEmpty reports whether a value is one that omitempty drops.
func isEmpty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return value == nil || value == false || value == "" || value == int64(0)
}

// unknownFields reports the fields that the kind's schema lacks. The server prunes such fields, and
// kubectl rejects them.
func unknownFields(o *scenario.Object, path string, given, stored any) scenario.Errors {
	var all scenario.Errors
	switch given := given.(type) {
	case map[string]any:
		stored, ok := stored.(map[string]any)
		if !ok {
			return nil
		}
		for _, name := range slices.Sorted(maps.Keys(given)) {
			field := strings.TrimPrefix(path+"."+name, ".")
			left, kept := stored[name]
			moved := field == "stringData" && o.Content["apiVersion"] == "v1" && o.Content["kind"] == "Secret" // the server merges it into data
			if !kept && !moved && !isEmpty(given[name]) {
				all = append(all, &scenario.Error{
					Pos:     o.At(field),
					Message: fmt.Sprintf("the API server refuses this object: 400 BadRequest: unknown field %q", field),
				})
			}
			all = append(all, unknownFields(o, field, given[name], left)...)
		}
	case []any:
		stored, _ := stored.([]any)
		for i := range min(len(given), len(stored)) {
			all = append(all, unknownFields(o, fmt.Sprintf("%s[%d]", path, i), given[i], stored[i])...)
		}
	}
	return all
}

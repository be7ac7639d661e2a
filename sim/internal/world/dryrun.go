package world

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/story"
	"github.com/vmreplay/vmreplay/sim/story/event"
)

// tryObjects loads all objects of a scenario into a server of their own: what it
// refuses is a mistake of the file, and known before anything runs.
func tryObjects(s *story.Scenario, kinds []apiserver.Resource) error {
	api := apiserver.New(apiserver.Options{Resources: kinds})
	var problems story.Errors
	for i := range s.Given.Objects {
		problems = append(problems, tryObject(api, &s.Given.Objects[i])...)
	}
	for i := range s.Timeline {
		if apply, ok := s.Timeline[i].Do.(*event.Apply); ok && !lacks(api, kinds, apply.Object.Content) {
			problems = append(problems, tryObject(api, apply.Object)...)
		}
	}
	return problems.OrNil()
}

func tryObject(api *apiserver.Server, o *story.Object) story.Errors {
	stored, err := api.Load(o.Content)
	if err != nil {
		return refused(o, err)
	}
	return pruned(o, "", o.Content, stored.Content())
}

// nowhere is the field of a cause that the server has for the whole object.
const nowhere = "<nil>"

// refused says what the server has against an object, each where its field stands.
func refused(o *story.Object, err error) story.Errors {
	const refuses = "the API server refuses this object: "
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.ErrStatus.Details == nil || len(status.ErrStatus.Details.Causes) == 0 {
		return story.Errors{{Pos: o.Pos, Message: refuses + err.Error()}}
	}
	var all story.Errors
	causes := status.ErrStatus.Details.Causes
	for _, c := range causes {
		if c.Field == nowhere && len(causes) > 1 {
			continue // it says that rules were not checked because of the others
		}
		text := fmt.Sprintf("%s%d %s: %s: %s", refuses, status.ErrStatus.Code, status.ErrStatus.Reason, cmp.Or(c.Field, "the object"), c.Message)
		all = append(all, &story.Error{Pos: o.At(c.Field), Message: text})
	}
	return all
}

// isEmpty tells values that many fields leave out when they are written.
func isEmpty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return value == nil || value == false || value == "" || value == int64(0)
}

// pruned are the fields that the schema of the kind does not know: the server
// drops them, and kubectl refuses them.
func pruned(o *story.Object, path string, given, stored any) story.Errors {
	var all story.Errors
	switch given := given.(type) {
	case map[string]any:
		stored, ok := stored.(map[string]any)
		if !ok {
			return nil
		}
		for _, name := range slices.Sorted(maps.Keys(given)) {
			field := strings.TrimPrefix(path+"."+name, ".")
			left, kept := stored[name]
			moved := field == "stringData" && o.Content["apiVersion"] == "v1" && o.Content["kind"] == "Secret" // into its data
			if !kept && !moved && !isEmpty(given[name]) {
				all = append(all, &story.Error{
					Pos:     o.At(field),
					Message: fmt.Sprintf("the API server refuses this object: 400 BadRequest: unknown field %q", field),
				})
			}
			all = append(all, pruned(o, field, given[name], left)...)
		}
	case []any:
		stored, _ := stored.([]any)
		for i := range min(len(given), len(stored)) {
			all = append(all, pruned(o, fmt.Sprintf("%s[%d]", path, i), given[i], stored[i])...)
		}
	}
	return all
}

package apiserver

import (
	"maps"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/json"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// strict reports whether the request's fieldValidation option asks about unknown and duplicate
// fields, as kubectl does. Unknown fields are dropped in any case. A request without the option
// gets a warning only from a bare server, because the check slows down every write.
func (q *query) strict() bool {
	return q.write.FieldValidation == metav1.FieldValidationStrict || q.write.FieldValidation == metav1.FieldValidationWarn
}

// strictError returns the error text for the given field problems. With fieldValidation=Warn it
// adds them as warnings instead and returns "".
func (q *query) strictError(found []string) string {
	if q.write.FieldValidation == metav1.FieldValidationWarn {
		q.warn(found)
		return ""
	}
	if len(found) == 0 {
		return ""
	}
	return "strict decoding error: " + strings.Join(found, ", ")
}

// checkBody rejects an object with unknown or duplicate fields.
func (q *query) checkBody(at endpoint, text []byte) error {
	if !q.strict() {
		return nil
	}
	res := at.as
	if problems := q.strictError(at.oddFields(text)); problems != "" {
		return badRequest("%s in version %q cannot be handled as a %s: %s", res.Kind, res.Version, res.Kind, problems)
	}
	return nil
}

// oddFields describes the unknown and duplicate fields of an object in the endpoint's version.
func (e endpoint) oddFields(text []byte) (all []string) {
	if !e.isBuiltinView() {
		return e.res.Rules.Code().Codec.Odd(text)
	}
	problems, _ := json.UnmarshalStrict(text, e.as.New()) // decoding reports the error
	for _, p := range problems {
		all = append(all, p.Error())
	}
	return all
}

// checkPatched rejects a patch if the patch or its result has unknown or duplicate fields.
func (q *query) checkPatched(res *resource, pt types.PatchType, patch []byte, content map[string]any) error {
	if !q.strict() {
		return nil
	}
	if q.write.FieldValidation == metav1.FieldValidationWarn { // managedFields are long, and only an error quotes the object
		content = withManagedFields(content, nil)
	}
	text := encodeJSON(content)
	if problems := q.strictError(append(strictPatchErrors(pt, patch), res.Rules.Code().Codec.Odd(text)...)); problems != "" {
		return apierrors.NewInvalid(schema.GroupKind{}, "", field.ErrorList{field.Invalid(field.NewPath("patch"), string(text), problems)})
	}
	return nil
}

func strictPatchErrors(pt types.PatchType, patch []byte) (all []string) {
	var operations []struct {
		Op    string `json:"op"`
		From  string `json:"from"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	into, prefix := any(new(map[string]any)), ""
	if pt == types.JSONPatchType {
		into, prefix = &operations, "json patch "
	}
	problems, _ := json.UnmarshalStrict(patch, into) // the patch was already applied, so it parses
	for _, o := range problems {
		all = append(all, prefix+o.Error())
	}
	return all
}

// warn adds warnings to the response. q is nil for direct Go calls, which get no warnings.
func (q *query) warn(all []string) {
	for i := 0; q != nil && i < len(all); i++ {
		q.warnings.AddWarning("", all[i])
	}
}

// withWarnings adds the request's warnings to the response headers.
func (q *query) withWarnings(r *engine.Response) *engine.Response {
	if len(q.warnings) == 0 {
		return r
	}
	var all []string
	for _, w := range q.warnings {
		all = append(all, "299 - "+strconv.Quote(w))
	}
	r.Header = maps.Clone(r.Header) // the header map is shared
	r.Header["Warning"] = strings.Join(all, ", ")
	return r
}

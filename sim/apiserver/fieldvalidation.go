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

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Fields that a kind does not have are dropped. What becomes of the request is the
// client's choice, by the option fieldValidation: kubectl wants it refused. Whoever
// does not ask gets no warning here, for that would cost each write.

func (q *query) strict() bool {
	return q.write.FieldValidation == metav1.FieldValidationStrict || q.write.FieldValidation == metav1.FieldValidationWarn
}

// odd words the fields that count: none are told as warnings.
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

// checkBody refuses a whole object with odd fields.
func (q *query) checkBody(res *resource, text []byte) error {
	if !q.strict() {
		return nil
	}
	if odd := q.strictError(res.Rules.Code().Codec.Odd(text)); odd != "" {
		return badRequest("%s in version %q cannot be handled as a %s: %s", res.Kind, res.Version, res.Kind, odd)
	}
	return nil
}

// checkPatched refuses a patch that has odd fields, or gives an object some.
func (q *query) checkPatched(res *resource, pt types.PatchType, patch []byte, content map[string]any) error {
	if !q.strict() {
		return nil
	}
	text := kind.AppendJSON(nil, content)
	if odd := q.strictError(append(strictPatchErrors(pt, patch), res.Rules.Code().Codec.Odd(text)...)); odd != "" {
		return apierrors.NewInvalid(schema.GroupKind{}, "", field.ErrorList{field.Invalid(field.NewPath("patch"), string(text), odd)})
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
	odd, _ := json.UnmarshalStrict(patch, into) // it was applied
	for _, o := range odd {
		all = append(all, prefix+o.Error())
	}
	return all
}

// warn has a client told something. Who writes without a request has no query.
func (q *query) warn(all []string) {
	for i := 0; q != nil && i < len(all); i++ {
		q.warnings.AddWarning("", all[i])
	}
}

// warned adds the warnings of a request to its answer.
func (q *query) withWarnings(r *engine.Response) *engine.Response {
	if len(q.warnings) == 0 {
		return r
	}
	var all []string
	for _, w := range q.warnings {
		all = append(all, "299 - "+strconv.Quote(w))
	}
	r.Header = maps.Clone(r.Header) // it is shared
	r.Header["Warning"] = strings.Join(all, ", ")
	return r
}

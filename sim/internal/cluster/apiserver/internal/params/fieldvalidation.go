package params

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

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// strict reports whether the request's fieldValidation option asks about unknown and duplicate
// fields, as kubectl does. Unknown fields are dropped in any case. A request without the option
// gets a warning only from a bare server, because the check slows down every write.
func (q *RequestOptions) strict() bool {
	return q.Write.FieldValidation == metav1.FieldValidationStrict || q.Write.FieldValidation == metav1.FieldValidationWarn
}

// strictError returns the error text for the given field problems. With fieldValidation=Warn it
// adds them as warnings instead and returns "".
func (q *RequestOptions) strictError(found []string) string {
	if q.Write.FieldValidation == metav1.FieldValidationWarn {
		q.Warn(found)
		return ""
	}
	if len(found) == 0 {
		return ""
	}
	return "strict decoding error: " + strings.Join(found, ", ")
}

// CheckBody rejects an object with unknown or duplicate fields.
func (q *RequestOptions) CheckBody(at catalog.Endpoint, text []byte) error {
	if !q.strict() {
		return nil
	}
	res := at.Shown
	if problems := q.strictError(oddFields(at, text)); problems != "" {
		return apireply.BadRequest("%s in version %q cannot be handled as a %s: %s", res.Kind, res.Version, res.Kind, problems)
	}
	return nil
}

// oddFields describes the unknown and duplicate fields of an object in the endpoint's version.
func oddFields(e catalog.Endpoint, text []byte) (all []string) {
	if !e.IsBuiltinView() {
		return e.Res.Rules.Code().Codec.Odd(text)
	}
	problems, _ := json.UnmarshalStrict(text, e.Shown.New()) // decoding reports the error
	for _, p := range problems {
		all = append(all, p.Error())
	}
	return all
}

// CheckPatched rejects a patch if the patch or its result has unknown or duplicate fields.
func (q *RequestOptions) CheckPatched(res *catalog.KindVersion, pt types.PatchType, patch []byte, content map[string]any) error {
	if !q.strict() {
		return nil
	}
	if q.Write.FieldValidation == metav1.FieldValidationWarn { // managedFields are long, and only an error quotes the object
		content = ownership.WithManagedFields(content, nil)
	}
	text := jsonmap.Encode(content)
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

// Warn adds warnings to the response. q is nil for direct Go calls, which get no warnings.
func (q *RequestOptions) Warn(all []string) {
	for i := 0; q != nil && i < len(all); i++ {
		q.Warnings.AddWarning("", all[i])
	}
}

// WithWarnings adds the request's warnings to the response headers.
func (q *RequestOptions) WithWarnings(r *engine.Response) *engine.Response {
	if len(q.Warnings) == 0 {
		return r
	}
	var all []string
	for _, w := range q.Warnings {
		all = append(all, "299 - "+strconv.Quote(w))
	}
	r.Header = maps.Clone(r.Header) // the header map is shared
	r.Header["Warning"] = strings.Join(all, ", ")
	return r
}

// Package params parses and checks the options of a request, and collects its warnings.
package params

import (
	"errors"
	"net/http"
	"net/url"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion/scheme"
	listvalidation "k8s.io/apimachinery/pkg/apis/meta/internalversion/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// RequestOptions are the options in the query of a request. PatchOptions serves for creates and updates too, because
// it is a superset of their options.
type RequestOptions struct {
	List     metav1.ListOptions
	Write    metav1.PatchOptions
	Given    metav1.PatchOptions // write without the server's defaults
	Warnings kind.Warnings
}

// Parse reads the options from the query of a URL. The error is a 400.
func Parse(options url.Values) (*RequestOptions, error) {
	q := &RequestOptions{}
	if len(options) == 0 {
		return q, nil
	}
	err := errors.Join(metav1.Convert_url_Values_To_v1_ListOptions(&options, &q.List, nil),
		metav1.Convert_url_Values_To_v1_PatchOptions(&options, &q.Write, nil))
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	q.Given = q.Write
	return q, nil
}

// DryRun reports whether the request must change nothing.
func (q *RequestOptions) DryRun() bool { return len(q.Write.DryRun) > 0 }

func invalidOptions(kind string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: metav1.GroupName, Kind: kind}, "", errs)
}

// CheckList rejects invalid combinations of list and watch options.
func (q *RequestOptions) CheckList() error {
	return invalidOptions("ListOptions", listvalidation.ValidateListOptions(&internalversion.ListOptions{Watch: q.List.Watch, Continue: q.List.Continue,
		ResourceVersion: q.List.ResourceVersion, ResourceVersionMatch: q.List.ResourceVersionMatch, SendInitialEvents: q.List.SendInitialEvents}, true))
}

// optionKinds maps an HTTP method to the kind of its options, for error messages.
var optionKinds = map[string]string{http.MethodPost: "CreateOptions", http.MethodPut: "UpdateOptions", http.MethodPatch: "PatchOptions"}

// CheckWrite rejects invalid write options.
func (q *RequestOptions) CheckWrite(r *engine.Request) error {
	kind, writes := optionKinds[r.Method]
	if !writes {
		return nil
	}
	options, patch := q.Write, types.PatchType(apireply.MediaType(r.Header["Content-Type"]))
	if r.Method != http.MethodPatch {
		options.Force, patch = nil, ""
	}
	return invalidOptions(kind, validation.ValidatePatchOptions(&options, patch))
}

// DeleteOptions reads the DeleteOptions from the body, or from the query if the body is empty.
func DeleteOptions(values url.Values, body []byte) (*metav1.DeleteOptions, error) {
	options, err := &metav1.DeleteOptions{}, error(nil)
	if len(body) == 0 {
		err = metav1.Convert_url_Values_To_v1_DeleteOptions(&values, options, nil)
	} else {
		kind := metav1.SchemeGroupVersion.WithKind("DeleteOptions")
		decoded, got, failed := scheme.Codecs.UniversalDeserializer().Decode(body, &kind, nil)
		if is, ok := decoded.(*metav1.DeleteOptions); ok {
			options = is
		} else if err = failed; err == nil {
			err = errors.New(got.Kind + " cannot be handled as DeleteOptions")
		}
	}
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return options, CheckPropagation(*options)
}

// CheckPropagation rejects invalid DeleteOptions, such as an unknown propagation policy.
func CheckPropagation(opts metav1.DeleteOptions) error {
	return invalidOptions("DeleteOptions", validation.ValidateDeleteOptions(&opts))
}

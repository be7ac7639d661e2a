package apiserver

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion/scheme"
	listvalidation "k8s.io/apimachinery/pkg/apis/meta/internalversion/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// A query holds the options of a request. PatchOptions serves for creates and updates too, because
// it is a superset of their options.
type query struct {
	list     metav1.ListOptions
	write    metav1.PatchOptions
	given    metav1.PatchOptions // write without the server's defaults
	warnings kind.Warnings
}

func parseQuery(options url.Values) (*query, error) {
	q := &query{}
	if len(options) == 0 {
		return q, nil
	}
	err := errors.Join(metav1.Convert_url_Values_To_v1_ListOptions(&options, &q.list, nil),
		metav1.Convert_url_Values_To_v1_PatchOptions(&options, &q.write, nil))
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	q.given = q.write
	return q, nil
}

func (q *query) dryRun() bool { return len(q.write.DryRun) > 0 }

func invalidOptions(kind string, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return apierrors.NewInvalid(schema.GroupKind{Group: metav1.GroupName, Kind: kind}, "", errs)
}

// checkList rejects invalid combinations of list and watch options.
func (q *query) checkList() error {
	return invalidOptions("ListOptions", listvalidation.ValidateListOptions(&internalversion.ListOptions{Watch: q.list.Watch, Continue: q.list.Continue,
		ResourceVersion: q.list.ResourceVersion, ResourceVersionMatch: q.list.ResourceVersionMatch, SendInitialEvents: q.list.SendInitialEvents}, true))
}

// optionKinds maps an HTTP method to the kind of its options, for error messages.
var optionKinds = map[string]string{http.MethodPost: "CreateOptions", http.MethodPut: "UpdateOptions", http.MethodPatch: "PatchOptions"}

// checkWrite rejects invalid write options.
func (q *query) checkWrite(r *engine.Request) error {
	kind, writes := optionKinds[r.Method]
	if !writes {
		return nil
	}
	options, patch := q.write, types.PatchType(mediaType(r.Header["Content-Type"]))
	if r.Method != http.MethodPatch {
		options.Force, patch = nil, ""
	}
	return invalidOptions(kind, validation.ValidatePatchOptions(&options, patch))
}

// newWrite returns the write options of a request.
func (q *query) newWrite(to *route, r *engine.Request) write {
	w := write{at: to.endpoint, subresource: to.subresource, dryRun: q.dryRun(), manager: q.write.FieldManager, query: q, access: to.access,
		force: q.write.Force != nil && *q.write.Force}
	if w.manager == "" {
		w.manager, _, _ = strings.Cut(r.Header["User-Agent"], "/")
	}
	return w
}

// deleteOptions reads the DeleteOptions from the body, or from the query if the body is empty.
func deleteOptions(to *route, body []byte) (*metav1.DeleteOptions, error) {
	options, err := &metav1.DeleteOptions{}, error(nil)
	if len(body) == 0 {
		err = metav1.Convert_url_Values_To_v1_DeleteOptions(&to.options, options, nil)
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
	return options, checkPropagation(*options)
}

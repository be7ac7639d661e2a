package admit

import (
	"errors"
	"fmt"
	"net/url"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	admissionv1beta1 "k8s.io/api/admission/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/request"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/patches"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/webhookclient"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// sendReview sends an AdmissionReview to a webhook and verifies the response.
func (r *review) sendReview(h hook, seen *admission.VersionedAttributes, invocation *generic.WebhookInvocation) (*request.AdmissionResponse, error) {
	uid := types.UID(r.Identity().UID("AdmissionReview", h.GetUID()))
	payload := request.CreateV1AdmissionReview(uid, seen, invocation)
	payload.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind("AdmissionReview"))
	var answer runtime.Object = &admissionv1.AdmissionReview{}
	client := r.Webhooks()
	if client.SendsBetaReview(h.GetAdmissionReviewVersions()) {
		payload.APIVersion = admissionv1beta1.SchemeGroupVersion.String() // the two versions have the same fields
		answer = &admissionv1beta1.AdmissionReview{}
	}
	to := client.WithCleanPath(kind.WebhookOf(h.GetName(), h.GetClientConfig()))
	if timeout := h.GetTimeoutSeconds(); timeout != nil {
		to.URL += fmt.Sprintf("?timeout=%ds", *timeout)
	}
	switch err := client.Post(to, payload, answer); {
	case errors.Is(err, webhookclient.ErrUnserved):
		if !slices.Contains(r.Skipped, h.GetName()) {
			r.Skipped = append(r.Skipped, h.GetName())
		}
		return nil, err
	case errors.Is(err, engine.ErrUnanswered):
		r.Identity().Rollback() // the retry must send an identical request
		panic(engine.ErrUnanswered)
	case err != nil:
		return nil, fmt.Errorf("failed to call webhook: %w", &url.Error{Op: "Post", URL: to.URL, Err: err})
	}
	_, mutating := h.GetMutatingWebhook()
	checked, err := request.VerifyAdmissionResponse(uid, mutating, answer)
	if err != nil {
		return nil, fmt.Errorf("received invalid webhook response: %w", err)
	}
	if r.Flags() != nil && checked.Allowed && len(checked.Patch) > 0 && checked.PatchType != admissionv1.PatchTypeJSONPatch {
		return nil, fmt.Errorf("unsupported patch type %q", checked.PatchType)
	}
	return checked, nil
}

// patch applies the JSON patch of a mutating webhook.
func (r *review) patch(h hook, seen *admission.VersionedAttributes, patch []byte) error {
	if len(patch) == 0 {
		return nil
	}
	before, ok := seen.VersionedObject.Object().(*unstructured.Unstructured)
	if !ok {
		return apierrors.NewInternalError(fmt.Errorf("admission webhook %q attempted to modify the object, which is not supported for this operation", h.GetName()))
	}
	content, err := patches.ApplyJSON(objectstore.Wrap(nil, engine.Ref{}, 0, before.Object), patch)
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	after := &unstructured.Unstructured{Object: content}
	r.kinds().Default(after)
	if !jsonmap.Equal(before.Object, after.Object) {
		r.changes++
		r.GetReinvocationContext().SetShouldReinvoke()
	}
	return r.kinds().Convert(after, r.GetObject(), nil)
}

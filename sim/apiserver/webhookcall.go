package apiserver

import (
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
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

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// Webhooks performs the server's webhook calls. review and the result are an encoded
// AdmissionReview or ConversionReview. An error, such as context.DeadlineExceeded, is treated as a
// network error, with two exceptions: ErrUnserved means that no process serves the webhook, and
// engine.ErrUnanswered means that the same call must be repeated later.
type Webhooks func(to kind.Webhook, review []byte) ([]byte, error)

// ErrUnserved makes the server skip a webhook regardless of its failurePolicy, so that an
// operator's manifests can be applied without running its webhooks.
var ErrUnserved = errors.New("nobody serves the webhook")

// Skipped returns the webhooks that matched a write but were not served, in the order of their
// first match.
func (s *Server) Skipped() []string { return s.skipped }

// sendReview sends an AdmissionReview to a webhook and verifies the response.
func (r *review) sendReview(h hook, seen *admission.VersionedAttributes, invocation *generic.WebhookInvocation) (*request.AdmissionResponse, error) {
	uid := types.UID(r.identity.uid("AdmissionReview", h.GetUID()))
	payload := request.CreateV1AdmissionReview(uid, seen, invocation)
	payload.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind("AdmissionReview"))
	var answer runtime.Object = &admissionv1.AdmissionReview{}
	if r.sendsBetaReview(h.GetAdmissionReviewVersions()) {
		payload.APIVersion = admissionv1beta1.SchemeGroupVersion.String() // the two versions have the same fields
		answer = &admissionv1beta1.AdmissionReview{}
	}
	to := r.withCleanPath(kind.WebhookOf(h.GetName(), h.GetClientConfig()))
	if timeout := h.GetTimeoutSeconds(); timeout != nil {
		to.URL += fmt.Sprintf("?timeout=%ds", *timeout)
	}
	switch err := r.post(to, payload, answer); {
	case errors.Is(err, ErrUnserved):
		if !slices.Contains(r.skipped, h.GetName()) {
			r.skipped = append(r.skipped, h.GetName())
		}
		return nil, err
	case errors.Is(err, engine.ErrUnanswered):
		r.identity.rollback() // the retry must send an identical request
		panic(engine.ErrUnanswered)
	case err != nil:
		return nil, fmt.Errorf("failed to call webhook: %w", &url.Error{Op: "Post", URL: to.URL, Err: err})
	}
	_, mutating := h.GetMutatingWebhook()
	checked, err := request.VerifyAdmissionResponse(uid, mutating, answer)
	if err != nil {
		return nil, fmt.Errorf("received invalid webhook response: %w", err)
	}
	if r.bare != nil && checked.Allowed && len(checked.Patch) > 0 && checked.PatchType != admissionv1.PatchTypeJSONPatch {
		return nil, fmt.Errorf("unsupported patch type %q", checked.PatchType)
	}
	return checked, nil
}

// withCleanPath removes repeated and trailing slashes from a webhook's path, as kube-apiserver's client does.
// envtest writes URLs such as https://127.0.0.1:9443//mutate.
func (s *Server) withCleanPath(to kind.Webhook) kind.Webhook {
	if s.bare == nil {
		return to
	}
	if address, err := url.Parse(to.URL); err == nil {
		address.Path = path.Join("/", address.Path)
		to.URL = address.String()
	}
	return to
}

// post encodes a review, calls the webhook and decodes its response.
func (s *Server) post(to kind.Webhook, payload any, answer runtime.Object) error {
	if s.webhooks == nil {
		return ErrUnserved
	}
	if sender := s.sender; s.bare != nil { // the server may serve other clients until the webhook answers
		s.sender = nil
		defer func() { s.sender = sender }()
	}
	body, err := s.webhooks(to, kind.Marshal(payload))
	if err != nil {
		return err
	}
	return s.decodeReview(pointerText.ReplaceAll(body, []byte("(0x…)")), answer)
}

// pointerText matches a Go pointer as fmt prints it. Some webhooks print the whole object in a
// rejection, and the addresses differ between runs. The heap starts at a random address since Go
// 1.26, so any address of at least nine digits matches.
var pointerText = regexp.MustCompile(`\(0x[0-9a-f]{9,16}\)`)

// patch applies the JSON patch of a mutating webhook.
func (r *review) patch(h hook, seen *admission.VersionedAttributes, patch []byte) error {
	if len(patch) == 0 {
		return nil
	}
	before, ok := seen.VersionedObject.Object().(*unstructured.Unstructured)
	if !ok {
		return apierrors.NewInternalError(fmt.Errorf("admission webhook %q attempted to modify the object, which is not supported for this operation", h.GetName()))
	}
	content, err := applyJSONPatch(&Object{content: before.Object}, patch)
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	after := &unstructured.Unstructured{Object: content}
	r.kinds().Default(after)
	if !equal(before.Object, after.Object) {
		r.changes++
		r.GetReinvocationContext().SetShouldReinvoke()
	}
	return r.kinds().Convert(after, r.GetObject(), nil)
}

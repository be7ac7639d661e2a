package stubs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"syscall"

	admissionv1 "k8s.io/api/admission/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario"
)

// Webhook implements apiserver.Webhooks. It answers from the scenario's stub if there is one, and
// otherwise calls the process that serves the webhook.
func (s *ScenarioStubs) Webhook(to kind.Webhook, review []byte) ([]byte, error) {
	all := s.given.Webhooks
	s.Use.Ask(to.Name)
	if i := slices.IndexFunc(all, func(told scenario.Webhook) bool { return told.Name == to.Name }); i >= 0 {
		s.Use.Answer(all[i].Pos)
		return stubWebhook(&all[i], review)
	}
	if s.post == nil {
		return nil, apiserver.ErrUnserved
	}
	return CallWebhook(s.post, to, review)
}

// CallWebhook sends a review to the process that serves a webhook. Its errors are those of apiserver.Webhooks.
func CallWebhook(post protocol.Post, to kind.Webhook, review []byte) ([]byte, error) {
	answer, err := post(protocol.Letter{
		Method: http.MethodPost, URL: to.URL, Header: map[string]string{"Content-Type": "application/json"}, Body: review,
		Authorities: cmp.Or(to.Authorities, "none"), // without a caBundle, trust nothing: system roots never sign a webhook's certificate
	})
	switch {
	case errors.Is(err, protocol.ErrNobody):
		return nil, apiserver.ErrUnserved
	case errors.Is(err, protocol.ErrUnanswered):
		return nil, engine.ErrUnanswered
	case err != nil:
		return nil, err
	case answer.Status != http.StatusOK:
		return nil, fmt.Errorf("%d %s: %s", answer.Status, http.StatusText(answer.Status), bytes.TrimSpace(answer.Body))
	}
	return answer.Body, nil
}

func stubWebhook(w *scenario.Webhook, review []byte) ([]byte, error) {
	if w.Down {
		return nil, fmt.Errorf("dial tcp: %w", syscall.ECONNREFUSED)
	}
	var of metav1.TypeMeta
	if err := json.Unmarshal(review, &of); err != nil {
		return nil, err
	}
	if of.Kind == "ConversionReview" {
		return convert(review)
	}
	return admit(w, review)
}

func admit(w *scenario.Webhook, body []byte) ([]byte, error) {
	var review admissionv1.AdmissionReview
	if err := json.Unmarshal(body, &review); err != nil {
		return nil, err
	}
	answer := &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: w.Deny == ""}
	if !answer.Allowed {
		answer.Result = &metav1.Status{Message: w.Deny, Code: 403, Reason: metav1.StatusReasonForbidden}
	}
	if w.Patch != "" && review.Request.Operation != admissionv1.Delete { // a DELETE has no object to patch
		patch, err := yaml.YAMLToJSON([]byte(w.Patch))
		if err != nil {
			return nil, err
		}
		answer.Patch, answer.PatchType = patch, new(admissionv1.PatchTypeJSONPatch)
	}
	review.Request, review.Response = nil, answer
	return json.Marshal(review)
}

// convert answers a ConversionReview by changing only the apiVersion of each object.
func convert(body []byte) ([]byte, error) {
	var review apiextensionsv1.ConversionReview
	if err := json.Unmarshal(body, &review); err != nil {
		return nil, err
	}
	answer := &apiextensionsv1.ConversionResponse{UID: review.Request.UID, Result: metav1.Status{Status: metav1.StatusSuccess}}
	for _, o := range review.Request.Objects {
		var u unstructured.Unstructured
		if err := u.UnmarshalJSON(o.Raw); err != nil {
			return nil, err
		}
		u.SetAPIVersion(review.Request.DesiredAPIVersion)
		answer.ConvertedObjects = append(answer.ConvertedObjects, runtime.RawExtension{Object: &u})
	}
	review.Request, review.Response = nil, answer
	return json.Marshal(review)
}

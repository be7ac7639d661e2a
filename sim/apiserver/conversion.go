package apiserver

import (
	"errors"
	"fmt"
	"maps"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// servedAs returns the endpoint that serves a kind in the given version.
func (s *Server) servedAs(gvk schema.GroupVersionKind) endpoint {
	for _, e := range s.catalog.served {
		if e.as.GVK() == gvk {
			return s.withConversionWebhook(e)
		}
	}
	return endpoint{}
}

// Converts reports whether any kind has a conversion webhook. If so, reads can call a webhook too.
func (s *Server) Converts() bool { return s.catalog.converts }

// withConversionWebhook makes the endpoint's view convert through its webhook, if it has one.
func (s *Server) withConversionWebhook(at endpoint) endpoint {
	if at.view == nil || at.view.Converter.Name == "" {
		return at
	}
	view := *at.view
	to := func(version *resource) func(map[string]any) (map[string]any, error) {
		return func(content map[string]any) (map[string]any, error) {
			return s.convert(view.Converter, content, version.apiVersion)
		}
	}
	view.In, view.Out = to(at.res), to(at.as)
	at.view = &view
	return at
}

func (s *Server) convert(by kind.Webhook, content map[string]any, to string) (map[string]any, error) {
	if content["apiVersion"] == to {
		return content, nil
	}
	review := apiextensionsv1.ConversionReview{
		TypeMeta: metav1.TypeMeta{APIVersion: apiextensionsv1.SchemeGroupVersion.String(), Kind: "ConversionReview"},
		Request: &apiextensionsv1.ConversionRequest{UID: types.UID(s.identity.uid("ConversionReview", by.Name)), DesiredAPIVersion: to,
			Objects: []runtime.RawExtension{{Raw: kind.AppendJSON(nil, content)}}},
	}
	call := s.lenientConversion
	if s.bare != nil {
		call = s.verifiedConversion
	}
	after, err := call(by, review, content)
	if err != nil {
		s.interruptIfUnanswered(err)
		return nil, err
	}
	// The webhook may change only labels and annotations. The field manager also converts objects without metadata.
	meta := map[string]any{}
	maps.Copy(meta, child(content, "metadata"))
	for _, key := range []string{"labels", "annotations"} {
		set(meta, key, child(after, "metadata")[key])
	}
	after["metadata"] = meta
	return after, nil
}

// lenientConversion sends a review of content for the server of a scenario, and returns the converted object. Saved runs
// depend on its messages, and on what it accepts.
func (s *Server) lenientConversion(by kind.Webhook, review apiextensionsv1.ConversionReview, content map[string]any) (map[string]any, error) {
	var answer apiextensionsv1.ConversionReview
	switch err := s.post(by, review, &answer); {
	case errors.Is(err, ErrUnserved):
		return nil, fmt.Errorf("%s is converted by a webhook that nobody serves: use its stored version, or add under given of the scenario: webhooks: [{name: %s}]",
			by.Name, by.Name)
	case err != nil:
		return nil, fmt.Errorf("conversion webhook for %v, Kind=%v failed: %w", content["apiVersion"], content["kind"], err)
	case answer.Response == nil || answer.Response.Result.Status != metav1.StatusSuccess || len(answer.Response.ConvertedObjects) != 1:
		return nil, fmt.Errorf("conversion webhook for %v, Kind=%v failed: want one converted object, got %+v", content["apiVersion"], content["kind"], answer.Response)
	}
	return decodeObject(answer.Response.ConvertedObjects[0].Raw)
}

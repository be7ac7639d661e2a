package apiserver

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensionsv1beta1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1beta1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
)

// This file verifies the response of a conversion webhook for a bare server, with the messages of apiextensions-apiserver.
// That server's own converter exports no checks, and draws random UIDs.

// verifiedConversion sends a review of content, and returns the converted object.
func (s *Server) verifiedConversion(by kind.Webhook, review apiextensionsv1.ConversionReview, content map[string]any) (map[string]any, error) {
	subject := fmt.Sprintf("conversion webhook for %v, Kind=%v", content["apiVersion"], content["kind"])
	response, err := s.sendConversionReview(by, review)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s failed: %w", subject, err)
	case response == nil:
		return nil, fmt.Errorf("%s failed: no response provided", subject)
	case response.Result.Status != metav1.StatusSuccess && response.Result.Message != "":
		return nil, fmt.Errorf("%s failed: %s", subject, response.Result.Message)
	case response.Result.Status != metav1.StatusSuccess:
		return nil, fmt.Errorf("%s failed: response.result.status was '%s', not 'Success'", subject, response.Result.Status)
	case len(response.ConvertedObjects) != 1:
		return nil, fmt.Errorf("%s returned %d objects, expected 1", subject, len(response.ConvertedObjects))
	}
	var converted unstructured.Unstructured
	if err := converted.UnmarshalJSON(response.ConvertedObjects[0].Raw); err != nil {
		return nil, err
	}
	if err := checkConverted(content, converted.Object, review.Request.DesiredAPIVersion); err != nil {
		return nil, fmt.Errorf("%s returned %w", subject, err)
	}
	return converted.Object, nil
}

// sendConversionReview sends a review in the version that the CRD asks for. The two versions have the same fields.
func (s *Server) sendConversionReview(by kind.Webhook, review apiextensionsv1.ConversionReview) (*apiextensionsv1.ConversionResponse, error) {
	by = s.withCleanPath(by)
	by.URL += "?timeout=30s"
	review.Response = &apiextensionsv1.ConversionResponse{} // some handlers fill in the review that they receive
	definition := s.lookUp(crdKind.Kind, by.Name).contentOrNil()
	accepted, _, _ := unstructured.NestedStringSlice(definition, "spec", "conversion", "webhook", "conversionReviewVersions")
	if s.sendsBetaReview(accepted) {
		review.APIVersion = apiextensionsv1beta1.SchemeGroupVersion.String()
		var answer apiextensionsv1beta1.ConversionReview
		if err := s.post(by, review, &answer); err != nil {
			return nil, &url.Error{Op: "Post", URL: by.URL, Err: err}
		}
		return (*apiextensionsv1.ConversionResponse)(answer.Response), nil // v1beta1 need not repeat the kind or the UID
	}
	var answer apiextensionsv1.ConversionReview
	err := s.post(by, review, &answer)
	switch {
	case err != nil:
		return nil, &url.Error{Op: "Post", URL: by.URL, Err: err}
	case answer.TypeMeta != review.TypeMeta:
		return nil, fmt.Errorf("expected webhook response of %v, got %v", review.GroupVersionKind(), answer.GroupVersionKind())
	case answer.Response != nil && answer.Response.UID != review.Request.UID:
		return nil, fmt.Errorf("expected response.uid=%q, got %q", review.Request.UID, answer.Response.UID)
	}
	return answer.Response, nil
}

// checkConverted verifies that a conversion yields the same object in the version apiVersion.
func checkConverted(before, after map[string]any, apiVersion string) error {
	if got := text(after, "apiVersion"); got != apiVersion {
		return fmt.Errorf("invalid object at index 0: invalid groupVersion (expected %s, received %s)", apiVersion, got)
	}
	if got := text(after, "kind"); got != text(before, "kind") {
		return fmt.Errorf("invalid object at index 0: invalid kind (expected %s, received %s)", text(before, "kind"), got)
	}
	meta := child(after, "metadata")
	for _, f := range []struct{ key, name string }{{"name", "name"}, {"namespace", "namespace"}, {"uid", "UID"}} {
		if want := text(child(before, "metadata"), f.key); text(meta, f.key) != want {
			return fmt.Errorf("invalid object: must have the same %s: %s != %s", f.name, want, text(meta, f.key))
		}
	}
	for _, key := range []string{"labels", "annotations"} {
		if meta[key] == nil || equal(meta[key], child(before, "metadata")[key]) {
			continue
		}
		if err := checkLabelsOrAnnotations(meta, key); err != nil {
			return fmt.Errorf("invalid metadata: %w", err)
		}
	}
	return nil
}

func checkLabelsOrAnnotations(meta map[string]any, key string) error {
	values, _, err := unstructured.NestedStringMap(meta, key)
	if err != nil { // its text depends on the order of the map
		return errors.New("each value of metadata." + key + " must be a string in converted object")
	}
	for _, name := range slices.Sorted(maps.Keys(values)) { // one at a time, because the validators follow the order of the map
		one := map[string]string{name: values[name]}
		invalid := apivalidation.ValidateAnnotations(one, metadataPath.Child("annotation"))
		if key == "labels" {
			invalid = metav1validation.ValidateLabels(one, metadataPath.Child("labels"))
		}
		if len(invalid) > 0 {
			return invalid.ToAggregate()
		}
	}
	if key == "annotations" {
		return apivalidation.ValidateAnnotationsSize(values)
	}
	return nil
}

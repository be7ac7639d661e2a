package webhookclient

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
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// This file verifies the response of a conversion webhook for a bare server, with the messages of apiextensions-apiserver.
// That server's own converter exports no checks, and draws random UIDs.

// Convert has a webhook convert content to the API version "to". uid identifies the review.
func (c WebhookCaller) Convert(by kind.Webhook, uid string, content map[string]any, to string) (map[string]any, error) {
	review := apiextensionsv1.ConversionReview{
		TypeMeta: metav1.TypeMeta{APIVersion: apiextensionsv1.SchemeGroupVersion.String(), Kind: "ConversionReview"},
		Request: &apiextensionsv1.ConversionRequest{UID: types.UID(uid), DesiredAPIVersion: to,
			Objects: []runtime.RawExtension{{Raw: kind.AppendJSON(nil, content)}}},
	}
	if c.IsBare {
		return c.verifiedConversion(by, review, content)
	}
	return c.lenientConversion(by, review, content)
}

// verifiedConversion sends a review of content, and returns the converted object.
func (c WebhookCaller) verifiedConversion(by kind.Webhook, review apiextensionsv1.ConversionReview, content map[string]any) (map[string]any, error) {
	subject := fmt.Sprintf("conversion webhook for %v, Kind=%v", content["apiVersion"], content["kind"])
	response, err := c.sendConversionReview(by, review)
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
func (c WebhookCaller) sendConversionReview(by kind.Webhook, review apiextensionsv1.ConversionReview) (*apiextensionsv1.ConversionResponse, error) {
	by = c.WithCleanPath(by)
	by.URL += "?timeout=30s"
	review.Response = &apiextensionsv1.ConversionResponse{} // some handlers fill in the review that they receive
	definition := c.CRDNamed(by.Name)
	accepted, _, _ := unstructured.NestedStringSlice(definition, "spec", "conversion", "webhook", "conversionReviewVersions")
	if c.SendsBetaReview(accepted) {
		review.APIVersion = apiextensionsv1beta1.SchemeGroupVersion.String()
		var answer apiextensionsv1beta1.ConversionReview
		if err := c.Post(by, review, &answer); err != nil {
			return nil, &url.Error{Op: "Post", URL: by.URL, Err: err}
		}
		return (*apiextensionsv1.ConversionResponse)(answer.Response), nil // v1beta1 need not repeat the kind or the UID
	}
	var answer apiextensionsv1.ConversionReview
	err := c.Post(by, review, &answer)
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
	if got := jsonmap.Text(after, "apiVersion"); got != apiVersion {
		return fmt.Errorf("invalid object at index 0: invalid groupVersion (expected %s, received %s)", apiVersion, got)
	}
	if got := jsonmap.Text(after, "kind"); got != jsonmap.Text(before, "kind") {
		return fmt.Errorf("invalid object at index 0: invalid kind (expected %s, received %s)", jsonmap.Text(before, "kind"), got)
	}
	meta := jsonmap.Child(after, "metadata")
	for _, f := range []struct{ key, name string }{{"name", "name"}, {"namespace", "namespace"}, {"uid", "UID"}} {
		if want := jsonmap.Text(jsonmap.Child(before, "metadata"), f.key); jsonmap.Text(meta, f.key) != want {
			return fmt.Errorf("invalid object: must have the same %s: %s != %s", f.name, want, jsonmap.Text(meta, f.key))
		}
	}
	for _, key := range []string{"labels", "annotations"} {
		if meta[key] == nil || jsonmap.Equal(meta[key], jsonmap.Child(before, "metadata")[key]) {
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
		invalid := apivalidation.ValidateAnnotations(one, field.NewPath("metadata", "annotation"))
		if key == "labels" {
			invalid = metav1validation.ValidateLabels(one, field.NewPath("metadata", "labels"))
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

// lenientConversion sends a review of content for the server of a scenario, and returns the converted object. Saved runs
// depend on its messages, and on what it accepts.
func (c WebhookCaller) lenientConversion(by kind.Webhook, review apiextensionsv1.ConversionReview, content map[string]any) (map[string]any, error) {
	var answer apiextensionsv1.ConversionReview
	switch err := c.Post(by, review, &answer); {
	case errors.Is(err, ErrUnserved):
		return nil, fmt.Errorf("%s is converted by a webhook that nobody serves: use its stored version, or add under given of the scenario: webhooks: [{name: %s}]",
			by.Name, by.Name)
	case err != nil:
		return nil, fmt.Errorf("conversion webhook for %v, Kind=%v failed: %w", content["apiVersion"], content["kind"], err)
	case answer.Response == nil || answer.Response.Result.Status != metav1.StatusSuccess || len(answer.Response.ConvertedObjects) != 1:
		return nil, fmt.Errorf("conversion webhook for %v, Kind=%v failed: want one converted object, got %+v", content["apiVersion"], content["kind"], answer.Response)
	}
	return jsonmap.Decode(answer.Response.ConvertedObjects[0].Raw)
}

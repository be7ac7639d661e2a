package environment

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// A conversionReview holds the parts of a ConversionReview that decide its answer, and the UID that the answer repeats.
type conversionReview struct {
	Kind    string
	Request struct {
		UID               string
		DesiredAPIVersion string
		Objects           []map[string]any
	}
}

// parseConversion reports whether a review is a ConversionReview. It drops the times that each attempt at a write sets anew.
func parseConversion(review []byte) (parsed conversionReview, isConversion bool) {
	decoder := json.NewDecoder(bytes.NewReader(review))
	decoder.UseNumber()
	if err := decoder.Decode(&parsed); err != nil {
		return parsed, false
	}
	for _, object := range parsed.Request.Objects {
		unstructured.RemoveNestedField(object, "metadata", "creationTimestamp")
		unstructured.RemoveNestedField(object, "metadata", "managedFields")
	}
	return parsed, parsed.Kind == "ConversionReview"
}

// recallConversion returns the answer that a conversion webhook gave for the same object in the earlier attempt, or nil.
// Without it, a request that needs two slow conversions would never get beyond the second.
func (w *webhooks) recallConversion(url string, now conversionReview) []byte {
	for i, call := range w.earlier {
		if call.url != url {
			continue
		}
		then, _ := parseConversion(call.review)
		if then.Request.DesiredAPIVersion == now.Request.DesiredAPIVersion && reflect.DeepEqual(then.Request.Objects, now.Request.Objects) {
			w.earlier = slices.Delete(w.earlier, i, i+1)
			return bytes.ReplaceAll(call.answer, []byte(then.Request.UID), []byte(now.Request.UID))
		}
	}
	return nil
}

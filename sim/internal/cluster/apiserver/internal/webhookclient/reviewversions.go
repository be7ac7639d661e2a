package webhookclient

import (
	"encoding/json"
	"sync"

	admissionv1 "k8s.io/api/admission/v1"
	admissionv1beta1 "k8s.io/api/admission/v1beta1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apiextensionsv1beta1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1beta1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
)

// SendsBetaReview reports whether v1beta1 is the first known version among those that a webhook accepts. The server of a
// scenario always sends v1, on which saved runs depend.
func (c WebhookCaller) SendsBetaReview(accepted []string) bool {
	if !c.IsBare {
		return false
	}
	for _, version := range accepted {
		if version == "v1" || version == "v1beta1" {
			return version == "v1beta1"
		}
	}
	return false
}

// reviewDecoder is the decoder of kube-apiserver's webhook clients. Unlike encoding/json, it refuses a review of another
// version, and ignores a key in the wrong case.
var reviewDecoder = sync.OnceValue(func() runtime.Decoder {
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(admissionv1.SchemeGroupVersion, &admissionv1.AdmissionReview{})
	scheme.AddKnownTypes(admissionv1beta1.SchemeGroupVersion, &admissionv1beta1.AdmissionReview{})
	scheme.AddKnownTypes(apiextensionsv1.SchemeGroupVersion, &apiextensionsv1.ConversionReview{})
	scheme.AddKnownTypes(apiextensionsv1beta1.SchemeGroupVersion, &apiextensionsv1beta1.ConversionReview{})
	return serializer.NewCodecFactory(scheme).LegacyCodec()
})

// decodeReview decodes the response of a webhook.
func (c WebhookCaller) decodeReview(body []byte, into runtime.Object) error {
	if !c.IsBare {
		return json.Unmarshal(body, into)
	}
	return runtime.DecodeInto(reviewDecoder(), body, into)
}

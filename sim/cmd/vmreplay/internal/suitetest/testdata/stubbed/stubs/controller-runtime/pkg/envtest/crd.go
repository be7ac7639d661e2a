package envtest

import (
	yaml "encoding/json"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/rest"
)

func readCRDs(doc []byte, crd any) error { return yaml.Unmarshal(doc, crd) }

var client struct{ New func(*rest.Config, any) error }

func CreateCRDs(config *rest.Config) error { return client.New(config, nil) }

func modifyConversionWebhooks(crds []*apiextensionsv1.CustomResourceDefinition, types map[struct{ Group, Kind string }]bool) {
	for gvk := range types {
		types[gvk] = true
	}
}

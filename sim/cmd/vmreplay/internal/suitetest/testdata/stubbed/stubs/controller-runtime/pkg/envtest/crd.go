package envtest

import (
	yaml "encoding/json"

	"k8s.io/client-go/rest"
)

func readCRDs(doc []byte, crd any) error { return yaml.Unmarshal(doc, crd) }

var client struct{ New func(*rest.Config, any) error }

func CreateCRDs(config *rest.Config) error { return client.New(config, nil) }

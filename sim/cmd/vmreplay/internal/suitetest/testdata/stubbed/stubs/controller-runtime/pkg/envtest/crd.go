package envtest

import yaml "encoding/json"

func readCRDs(doc []byte, crd any) error { return yaml.Unmarshal(doc, crd) }

// Package jsonconv converts between decoded JSON ("content") and the Go types of Kubernetes.
//
// The results equal those of apimachinery, whose general code takes three times as long. This package
// handles only common, valid input. It leaves all other input to apimachinery, which therefore words every error.
package jsonconv

// Raw is JSON text that stands in for a part of some content, so that an encoder only has to copy the text.
type Raw []byte

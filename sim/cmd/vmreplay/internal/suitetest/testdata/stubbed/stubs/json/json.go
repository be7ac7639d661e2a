// Package json has what the patch kubernetes-json needs.
package json

func UnmarshalCaseSensitivePreserveInts([]byte, any) error { return nil }

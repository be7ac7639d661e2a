// Package controlplane has what the patch envtest-servers calls.
package controlplane

func KubeConfigFromREST(any) ([]byte, error) { return nil, nil }

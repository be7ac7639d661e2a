package suite

import "slices"

// WithClusterVariables adds to the variables that a suite has read those by which the host chooses its version of Kubernetes.
func WithClusterVariables(read []string, noCluster bool) []string {
	if noCluster {
		return read
	}
	return slices.Concat(read, []string{"ENVTEST_K8S_VERSION", "KUBEBUILDER_ASSETS"})
}

package tree

// controller-runtime imports client-go's leader election, in which two rarely used parts import about 220 generated
// packages. Those take a third of a first build. The edits below remove the two parts, and an operator that uses one is
// built with it.

// leaseCandidatesEdit removes the coordinated leader election of Kubernetes' own components. In nearly every operator, its
// file is the only importer of k8s.io/client-go/informers.
var leaseCandidatesEdit = dependencyEdit{
	module:     "k8s.io/client-go",
	file:       "tools/leaderelection/leasecandidate.go",
	insertions: []insertion{{text: "//go:build ignore\n\n", before: "/*\nCopyright"}},
	added:      "package leaderelection\n",
	removes:    []string{"CacheSyncWaiter", "LeaseCandidate", "NewCandidate"},
}

// lockFromKubeconfigEdit removes the function that imports the clientset of all API groups to use two of them.
var lockFromKubeconfigEdit = dependencyEdit{
	module: "k8s.io/client-go",
	file:   "tools/leaderelection/resourcelock/interface.go",
	insertions: []insertion{
		{text: "// ", before: `"time"`},
		{text: "// ", before: `clientset "k8s.io/client-go/kubernetes"`},
		{text: "// ", before: `restclient "k8s.io/client-go/rest"`},
		{text: "/* ", before: "func NewFromKubeconfig("},
		{after: "leaderElectionClient.CoordinationV1(), rlc)\n}", text: " */"},
	},
	added:   "package resourcelock\n",
	removes: []string{"NewFromKubeconfig"},
}

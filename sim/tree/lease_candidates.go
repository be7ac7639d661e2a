package tree

// leaseCandidatesEdit leaves out client-go's coordinated leader election, which only Kubernetes' own components use. In
// nearly every operator, its file is the only importer of k8s.io/client-go/informers. That package imports 120 others,
// which take a fifth of a first build. An operator that uses the file is built with it.
var leaseCandidatesEdit = dependencyEdit{
	module:     "k8s.io/client-go",
	file:       "tools/leaderelection/leasecandidate.go",
	insertions: []insertion{{text: "//go:build ignore\n\n", before: "/*\nCopyright"}},
	added:      "package leaderelection\n",
	removes:    []string{"CacheSyncWaiter", "LeaseCandidate", "NewCandidate"},
}

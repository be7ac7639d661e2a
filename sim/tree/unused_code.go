package tree

// controller-runtime imports client-go's leader election, in which two files import about 220 generated packages and use
// few of them. Those packages take a third of a first build, so the edits below remove the two imports.

// leaseCandidatesEdit removes the coordinated leader election of Kubernetes' own components. In nearly every operator, its
// file is the only importer of k8s.io/client-go/informers. An operator that uses the file is built with it.
var leaseCandidatesEdit = dependencyEdit{
	module:     "k8s.io/client-go",
	file:       "tools/leaderelection/leasecandidate.go",
	insertions: []insertion{{text: "//go:build ignore\n\n", before: "/*\nCopyright"}},
	without:    "the first build is slower",
	removes:    []string{"CacheSyncWaiter", "LeaseCandidate", "NewCandidate"},
}

// lockClientsEdit gives resourcelock.NewFromKubeconfig the two clients that it uses, in place of the clientset of all API groups.
var lockClientsEdit = dependencyEdit{
	module:     "k8s.io/client-go",
	file:       "tools/leaderelection/resourcelock/interface.go",
	insertions: []insertion{{text: "// ", before: `clientset "k8s.io/client-go/kubernetes"`}},
	without:    "the first build is slower",
	added: `package resourcelock

import (
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

// clientset stands for the package of that name. The two clients need not share a rate limiter, because a lock uses one.
var clientset vmreplayClients

type vmreplayClients struct{ config *rest.Config }

func (vmreplayClients) NewForConfigOrDie(config *rest.Config) vmreplayClients { return vmreplayClients{config} }

func (c vmreplayClients) CoreV1() corev1.CoreV1Interface { return corev1.NewForConfigOrDie(c.config) }

func (c vmreplayClients) CoordinationV1() coordinationv1.CoordinationV1Interface {
	return coordinationv1.NewForConfigOrDie(c.config)
}
`,
}

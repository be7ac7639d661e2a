package controllers

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers/internalinterfaces"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// informers is the informer factory of one process, with one informer per kind. client-go's factory
// is unsuitable because its caches list in map order, which differs between runs and decides which
// of several equal pods a ReplicaSet deletes.
type informers struct {
	client  kubernetes.Interface
	seed    uint64
	all     []*informer
	running sync.WaitGroup
	batch   enqueueBatch

	// held is the kind whose event handlers wait until workersRun is closed, or nil.
	held       reflect.Type
	workersRun chan struct{}
}

// An informer is a client-go informer whose cache lists in a deterministic order.
type informer struct {
	cache.SharedIndexInformer
	of    reflect.Type
	cache orderedIndexer
}

func (i *informer) GetIndexer() cache.Indexer { return i.cache }
func (i *informer) GetStore() cache.Store     { return i.cache }

// InformerFor implements internalinterfaces.SharedInformerFactory.
func (f *informers) InformerFor(object runtime.Object, create internalinterfaces.NewInformerFunc) cache.SharedIndexInformer {
	of := reflect.TypeOf(object)
	for _, i := range f.all {
		if i.of == of {
			return i
		}
	}
	made := create(f.client, 0)
	if of == f.held {
		made = heldInformer{made, f.workersRun}
	}
	made = batchedInformer{made, &f.batch}
	i := &informer{made, of, orderedIndexer{made.GetIndexer(), f.seed}}
	f.all = append(f.all, i)
	return i
}

// InformerName implements internalinterfaces.SharedInformerFactory. The name is only for metrics,
// which are unused.
func (f *informers) InformerName() *cache.InformerName { return nil }

// Start implements internalinterfaces.SharedInformerFactory.
func (f *informers) Start(stop <-chan struct{}) {
	for _, i := range f.all {
		f.running.Go(func() { i.Run(stop) })
	}
	if f.held != nil {
		f.running.Go(func() { f.releaseHandlers(stop) })
	}
}

package controllers

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
)

// orderedIndexer is a cache whose list order depends only on the run's seed. The order is
// deterministic, but as arbitrary as map order.
type orderedIndexer struct {
	cache.Indexer
	seed uint64
}

func (o orderedIndexer) List() []any { return o.sorted(o.Indexer.List()) }

func (o orderedIndexer) Index(name string, object any) ([]any, error) {
	all, err := o.Indexer.Index(name, object)
	return o.sorted(all), err
}

// Listing many objects takes virtual time, during which more events arrive that the controller then
// handles in one reconcile. Otherwise each of 1,000 pods that becomes ready would cause a scan of
// all of them.
const (
	largeListSize = 100
	perObject     = 10 * time.Microsecond
)

func (o orderedIndexer) ByIndex(name, value string) ([]any, error) {
	all, err := o.Indexer.ByIndex(name, value)
	if len(all) >= largeListSize {
		time.Sleep(time.Duration(len(all)) * perObject) //nolint:forbidigo // in a bubble, where it is virtual
	}
	return o.sorted(all), err
}

func (o orderedIndexer) ListKeys() []string { return sortKeys(o, o.Indexer.ListKeys()) }

func (o orderedIndexer) IndexKeys(name, value string) ([]string, error) {
	all, err := o.Indexer.IndexKeys(name, value)
	return sortKeys(o, all), err
}

func (o orderedIndexer) ListIndexFuncValues(name string) []string {
	return sortKeys(o, o.Indexer.ListIndexFuncValues(name))
}

func sortKeys(o orderedIndexer, keys []string) []string {
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(cmp.Compare(o.rank(a), o.rank(b)), cmp.Compare(a, b)) })
	return keys
}

// sorted sorts objects by a seeded hash of their key (rank), which it computes once per object. It
// compares names only in the rare case of equal hashes. Speed matters: a controller may list
// thousands of pods for each pod that changes.
func (o orderedIndexer) sorted(objects []any) []any {
	type placed struct {
		place  uint64
		object any
	}
	if len(objects) < 2 {
		return objects
	}
	all := make([]placed, len(objects))
	for i, object := range objects {
		meta := object.(metav1.Object)
		all[i] = placed{o.rank(meta.GetNamespace(), meta.GetName()), object}
	}
	slices.SortFunc(all, func(a, b placed) int {
		if a.place != b.place {
			return cmp.Compare(a.place, b.place)
		}
		return cmp.Compare(a.object.(metav1.Object).GetName(), b.object.(metav1.Object).GetName())
	})
	for i := range all {
		objects[i] = all[i].object
	}
	return objects
}

// rank returns the FNV-1a hash of a key, seeded with the run's seed.
func (o orderedIndexer) rank(parts ...string) uint64 {
	place := 14695981039346656037 ^ o.seed
	for _, part := range parts {
		for i := range len(part) {
			place = (place ^ uint64(part[i])) * 1099511628211
		}
	}
	return place
}

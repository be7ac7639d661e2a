package controllers

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
)

// ordered is a cache that lists in an order which depends on the run's seed alone: as
// little as with a map's can anybody rely on it.
type orderedIndexer struct {
	cache.Indexer
	seed uint64
}

func (o orderedIndexer) List() []any { return o.sorted(o.Indexer.List()) }

func (o orderedIndexer) Index(name string, object any) ([]any, error) {
	all, err := o.Indexer.Index(name, object)
	return o.sorted(all), err
}

// Who looks through many objects needs time for it, in which more news arrive that it then sees
// all at once. Without that, each of 1,000 pods that become ready would have them all looked
// through anew. See kubernetes.md#latencies.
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

// sorted sorts objects, whose places are worked out once. Names are compared only where two places
// are equal, which is next to never: a controller may list thousands of pods for each that changes.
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

// place is FNV-1a of a key, begun with the seed.
func (o orderedIndexer) rank(parts ...string) uint64 {
	place := 14695981039346656037 ^ o.seed
	for _, part := range parts {
		for i := range len(part) {
			place = (place ^ uint64(part[i])) * 1099511628211
		}
	}
	return place
}

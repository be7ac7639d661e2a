package apiserver

import (
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/storage"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/httpbody"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
)

// list serves a list request. ago is how far the serving replica's watch cache lags. All pages of
// one list show the state at the time of the first page.
func (s *Server) list(to *route, q *params.RequestOptions, ago time.Duration) (httpbody.ListPage, error) {
	sel, err := objectstore.NewFilter(to.Endpoint, to.namespace, q.List.LabelSelector, q.List.FieldSelector)
	if err != nil {
		return httpbody.ListPage{}, err
	}
	version, start, err := s.listFrom(&q.List)
	if err != nil {
		return httpbody.ListPage{}, err
	}
	store, p := s.store(to.Res), httpbody.ListPage{Remaining: -1}
	if ago > 0 && q.List.ResourceVersion == "0" && q.List.Continue == "" {
		version = s.times.VersionAt(max(s.clock.Elapsed()-ago, 0))
		p.Stale = store.WroteSince(version)
	}
	objects, ok := store.At(version)
	if !ok && start != "" {
		return httpbody.ListPage{}, continueExpired(start)
	}
	if !ok {
		return httpbody.ListPage{}, apierrors.NewResourceExpired("The resourceVersion for the provided list is too old.")
	}
	p.Version = version
	first, _ := slices.BinarySearchFunc(objects, start, objectstore.CompareKey)
	objects = objectstore.Within(objects[first:], sel.Namespace)
	for i, o := range objects {
		if !sel.Matches(o) {
			continue
		}
		if q.List.Limit <= 0 || int64(len(p.Objects)) < q.List.Limit {
			p.Objects = append(p.Objects, o)
			continue
		}
		p.Next = continueAt(o.Key(), int64(version))
		if sel.Everything() { // the real server reports no count if there is a selector
			p.Remaining = len(objects) - i
		}
		break
	}
	return p, nil
}

// listFrom returns the resourceVersion to list at and the key to start from.
func (s *Server) listFrom(o *metav1.ListOptions) (version uint64, start string, err error) {
	exact, start, err := storage.ValidateListOptions("/", versions, storage.ListOptions{
		ResourceVersion: o.ResourceVersion, ResourceVersionMatch: o.ResourceVersionMatch, Recursive: true,
		Predicate: storage.SelectionPredicate{Limit: o.Limit, Continue: o.Continue},
	})
	if err != nil {
		return 0, "", err
	}
	asked, _ := versions.ParseResourceVersion(o.ResourceVersion) // validated above
	if asked = max(asked, uint64(exact)); asked > s.version {
		return 0, "", storage.NewTooLargeResourceVersionError(asked, s.version, 1)
	}
	if exact == 0 {
		exact = int64(s.version)
	}
	return uint64(exact), strings.TrimPrefix(start, "/"), nil
}

var versions storage.APIObjectVersioner

// continueAt returns the continue token for the rest of a list, starting at key.
func continueAt(key string, version int64) string {
	token, err := storage.EncodeContinue("/"+key, "/", version)
	if err != nil {
		panic("apiserver: " + err.Error())
	}
	return token
}

// continueExpired is the 410 for a continue token whose version was compacted. It carries a token
// that continues at the current version.
func continueExpired(start string) error {
	err := apierrors.NewResourceExpired("The provided continue parameter is too old " +
		"to display a consistent list result. You can start a new list without " +
		"the continue parameter, or use the continue token in this response to " +
		"retrieve the remainder of the results. Continuing with the provided " +
		"token results in an inconsistent list - objects that were created, " +
		"modified, or deleted between the time the first chunk was returned " +
		"and now may show up in the list.")
	err.ErrStatus.ListMeta.Continue = continueAt(start, -1)
	return err
}

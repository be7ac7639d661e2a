package apiserver

import (
	"slices"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/storage"
)

// A page is the result of a list request.
type page struct {
	objects   []*Object
	version   uint64
	next      string // continue token; empty on the last page
	remaining int    // number of objects after this page; -1 if not reported
	stale     bool   // the kind has newer writes than this page shows
}

// list serves a list request. ago is how far the serving replica's watch cache lags. All pages of
// one list show the state at the time of the first page.
func (s *Server) list(to *route, q *query, ago time.Duration) (page, error) {
	sel, err := newSelection(to.endpoint, to.namespace, q.list.LabelSelector, q.list.FieldSelector)
	if err != nil {
		return page{}, err
	}
	version, start, err := s.listFrom(&q.list)
	if err != nil {
		return page{}, err
	}
	store, p := s.store(to.res), page{remaining: -1}
	if ago > 0 && q.list.ResourceVersion == "0" && q.list.Continue == "" {
		version = s.versionBefore(ago)
		p.stale = store.wroteSince(version)
	}
	objects, ok := store.at(version)
	if !ok && start != "" {
		return page{}, continueExpired(start)
	}
	if !ok {
		return page{}, apierrors.NewResourceExpired("The resourceVersion for the provided list is too old.")
	}
	p.version = version
	first, _ := slices.BinarySearchFunc(objects, start, compareKey)
	objects = within(objects[first:], sel.namespace)
	for i, o := range objects {
		if !sel.matches(o) {
			continue
		}
		if q.list.Limit <= 0 || int64(len(p.objects)) < q.list.Limit {
			p.objects = append(p.objects, o)
			continue
		}
		p.next = continueAt(o.key, int64(version))
		if sel.everything() { // the real server reports no count if there is a selector
			p.remaining = len(objects) - i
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

// encode returns the list as JSON.
func (p page) encode(kind, apiVersion string, item func(*Object) []byte) []byte {
	size := 256
	for _, o := range p.objects {
		size += len(o.JSON()) + 1
	}
	b := make([]byte, 0, size)
	b = append(append(b, `{"kind":"`...), kind...)
	b = append(append(b, `List","apiVersion":"`...), apiVersion...)
	b = append(b, `","metadata":{"resourceVersion":"`...)
	b = append(strconv.AppendUint(b, p.version, 10), '"')
	if p.next != "" {
		b = append(append(append(b, `,"continue":"`...), p.next...), '"')
	}
	if p.remaining > 0 {
		b = strconv.AppendInt(append(b, `,"remainingItemCount":`...), int64(p.remaining), 10)
	}
	b = append(b, `},"items":[`...)
	for i, o := range p.objects {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, item(o)...)
	}
	return append(b, "]}\n"...)
}

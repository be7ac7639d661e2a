package apiserver

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// serveCollection serves lists and watches.
func (s *Server) serveCollection(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	if err := q.CheckList(); err != nil {
		return nil, err
	}
	if q.List.Watch {
		return s.serveWatch(to, q)
	}
	p, err := s.list(to, q, r.Stale)
	if err != nil {
		return nil, err
	}
	return to.respondList(p)
}

func (s *Server) serveWatch(to *route, q *params.RequestOptions) (*engine.Response, error) {
	if err := to.encoder.CheckStream(); err != nil {
		return nil, err
	}
	w, err := s.watch(to, WatchOptions{
		Namespace: to.namespace, LabelSelector: q.List.LabelSelector, FieldSelector: q.List.FieldSelector,
		ResourceVersion: q.List.ResourceVersion, AllowBookmarks: q.List.AllowWatchBookmarks,
		SendInitialEvents: q.List.SendInitialEvents != nil && *q.List.SendInitialEvents,
	})
	if err != nil {
		return nil, err
	}
	if w.from == 0 && q.List.SendInitialEvents != nil && !*q.List.SendInitialEvents {
		w.from, w.initial = s.version, false // start at the current version
	}
	return to.encoder.Stream(w), nil
}

// serveDeleteCollection lists the matching objects, deletes them one by one, and returns the list.
func (s *Server) serveDeleteCollection(to *route, q *params.RequestOptions, r *engine.Request) (*engine.Response, error) {
	opts, err := params.DeleteOptions(to.Options, r.Body)
	if err != nil {
		return nil, err
	}
	p, err := s.list(to, q, 0)
	if err != nil {
		return nil, err
	}
	for _, o := range p.Objects {
		if _, _, err := s.delete(to.Res, o.Ref(), *opts); err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return to.respondList(p)
}

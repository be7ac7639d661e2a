package apiserver

import (
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// serveCollection serves lists and watches.
func (s *Server) serveCollection(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	if err := q.checkList(); err != nil {
		return nil, err
	}
	if q.list.Watch {
		return s.serveWatch(to, q)
	}
	p, err := s.list(to, q, r.Stale)
	if err != nil {
		return nil, err
	}
	return to.respondList(p)
}

func (s *Server) serveWatch(to *route, q *query) (*engine.Response, error) {
	if to.format.frame == nil {
		return nil, notAcceptable()
	}
	w, err := s.watch(to, WatchOptions{
		Namespace: to.namespace, LabelSelector: q.list.LabelSelector, FieldSelector: q.list.FieldSelector,
		ResourceVersion: q.list.ResourceVersion, AllowBookmarks: q.list.AllowWatchBookmarks,
		SendInitialEvents: q.list.SendInitialEvents != nil && *q.list.SendInitialEvents,
	})
	if err != nil {
		return nil, err
	}
	if w.from == 0 && q.list.SendInitialEvents != nil && !*q.list.SendInitialEvents {
		w.from, w.initial = s.version, false // start at the current version
	}
	response := &engine.Response{Status: http.StatusOK, Header: to.format.header, Watch: w}
	if to.format.json != nil {
		response.Header, response.FromJSON = protobufStreamHeader, transcoder.FrameFromJSON
	}
	return response, nil
}

// serveDeleteCollection lists the matching objects, deletes them one by one, and returns the list.
func (s *Server) serveDeleteCollection(to *route, q *query, r *engine.Request) (*engine.Response, error) {
	opts, err := deleteOptions(to, r.Body)
	if err != nil {
		return nil, err
	}
	p, err := s.list(to, q, 0)
	if err != nil {
		return nil, err
	}
	for _, o := range p.objects {
		if _, _, err := s.delete(to.res, o.ref, *opts); err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return to.respondList(p)
}

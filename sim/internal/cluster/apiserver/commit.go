package apiserver

import (
	"time"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/mask"
)

// A commit is a write of which observers and watches have yet to be notified.
type commit struct {
	store  *store
	record objectstore.LoggedWrite
}

// write commits a new revision of an object. before is nil for a create. content and its metadata
// map must not be shared.
func (s *Server) write(res *catalog.KindVersion, before *Object, content map[string]any) *Object {
	s.version++
	s.identity.Commit()
	after := objectstore.NewObject(res, content, s.version)
	tellMask(after, before == nil)
	eventType := engine.Added
	if before != nil {
		eventType = engine.Modified
	}
	st := s.store(res)
	st.Put(after)
	s.recordWrite(st, objectstore.LoggedWrite{EventType: eventType, Object: after, Previous: before})
	if before == nil {
		s.createNamespaceDefaults(after)
	} else if res.GroupKind == builtin.CRDKind && !jsonmap.Equal(before.Content()["spec"], content["spec"]) {
		s.closeWatches(after)
	}
	s.notifyPending()
	return after
}

// tellMask keeps the values of a Secret out of all output, wherever they are copied. A name stays readable.
func tellMask(o *Object, isNew bool) {
	if isNew && o.Ref().Kind != "Event" {
		mask.ObjectName(o.Ref().Name)
	}
	learnSecret(o.Resource(), o.Content())
}

// learnSecret has the values of content masked if it is a Secret. The server calls it before it validates a write too,
// because a rejected Secret holds real values.
func learnSecret(res *catalog.KindVersion, content map[string]any) {
	if res.GroupKind.Group == "" && res.GroupKind.Kind == "Secret" {
		mask.LearnSecret(content)
	}
}

// remove commits the removal of an object. The event carries the object's last state.
func (s *Server) remove(last *Object) *Object {
	s.version++
	st := s.store(last.Resource())
	st.Remove(last.Key())
	final := last.At(s.version)
	defer s.afterRemove(last)
	s.recordWrite(st, objectstore.LoggedWrite{EventType: engine.Deleted, Object: final, Previous: last})
	s.notifyPending()
	return final
}

func (s *Server) recordWrite(st *store, r objectstore.LoggedWrite) {
	s.auth.InvalidateRoles(r.Object.Resource())
	r.At = s.clock.Elapsed()
	var minAge time.Duration
	if s.bare != nil {
		minAge = objectstore.WatchCacheAge
	}
	st.AppendLog(r, s.history, minAge)
	s.times.Add(r.At, s.version)
	s.pending = append(s.pending, commit{st, r})
}

// notifyPending delivers the pending writes. A write that an observer makes during a notification
// is queued behind it, so all observers and watches see the same order.
func (s *Server) notifyPending() {
	if s.notifying {
		return
	}
	s.notifying = true
	for len(s.pending) > 0 {
		next := s.pending[0]
		s.pending = s.pending[1:]
		s.notify(next)
	}
	s.pending = nil
	s.notifying = false
}

func (s *Server) notify(c commit) {
	change := engine.Change{Type: c.record.EventType, Ref: c.record.Object.Ref()}
	if c.record.Previous != nil {
		change.Before = c.record.Previous
	}
	if c.record.EventType != engine.Deleted {
		change.After = c.record.Object
	}
	for _, f := range s.observers {
		f(change)
	}
	for _, w := range c.store.watches {
		w.notify(c.record)
	}
}

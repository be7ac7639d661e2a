package statetest

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// An ObjectStore makes the changes that an API server would commit. The zero value is empty.
type ObjectStore struct {
	// UID tells the objects of two stores apart.
	UID     string
	version uint64
	objects map[engine.Ref]engine.Revision
}

type storedRevision struct {
	ref     engine.Ref
	version uint64
	content map[string]any
}

func (r *storedRevision) Ref() engine.Ref         { return r.ref }
func (r *storedRevision) Version() uint64         { return r.version }
func (r *storedRevision) Content() map[string]any { return r.content }

// Write merges fields, which are in YAML's flow style, into an object of the namespace default, which it may create.
func (s *ObjectStore) Write(t *testing.T, kind, name, fields string) engine.Change {
	t.Helper()
	c := engine.Change{Type: engine.Added, Ref: engine.Ref{Kind: kind, Namespace: "default", Name: name}}
	content := map[string]any{"kind": kind, "metadata": map[string]any{"namespace": "default", "name": name, "uid": s.UID + name}}
	if before := s.objects[c.Ref]; before != nil {
		c.Type = engine.Modified
		c.Before = before
		content = before.Content()
	}
	s.version++
	c.After = &storedRevision{c.Ref, s.version, jsonobj.MergePatch(content, Decode(t, fields))}
	if s.objects == nil {
		s.objects = map[engine.Ref]engine.Revision{}
	}
	s.objects[c.Ref] = c.After
	return c
}

// Delete removes an object that Write has created.
func (s *ObjectStore) Delete(kind, name string) engine.Change {
	ref := engine.Ref{Kind: kind, Namespace: "default", Name: name}
	c := engine.Change{Type: engine.Deleted, Ref: ref, Before: s.objects[ref]}
	delete(s.objects, ref)
	return c
}

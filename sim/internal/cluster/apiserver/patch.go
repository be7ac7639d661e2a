package apiserver

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/patches"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Patch patches an object or one of its subresources, such as "status". Server-side apply creates a
// missing object.
func (s *Server) Patch(ref engine.Ref, pt types.PatchType, data []byte, subresource string) (*Object, error) {
	res, err := s.kind(ref.Kind)
	if err != nil {
		return nil, err
	}
	if o := s.store(res).Get(ref.Key()); o != nil && res.IsCustom && pt != types.ApplyPatchType {
		res = o.Resource() // the patch names no version, so it is for the one that Get returns
	}
	o, _, err := s.patch(res, ref, pt, data, params.WriteOptions{Subresource: subresource, Manager: ownership.DirectManager})
	return o, err
}

// patch is Patch for requests. It also reports whether the object was created.
func (s *Server) patch(res *catalog.KindVersion, ref engine.Ref, pt types.PatchType, data []byte, w params.WriteOptions) (o *Object, created bool, err error) {
	if pt == types.ApplyPatchType {
		return s.apply(res, ref, data, w)
	}
	apply := patches.For(res, pt)
	if apply == nil {
		return nil, false, patches.UnsupportedType(res)
	}
	old, err := s.find(res, ref, w.Subresource)
	if err != nil {
		return nil, false, err
	}
	shown, err := old.ServedAt(w.At)
	if err != nil {
		return nil, false, err
	}
	content, err := apply(shown, data)
	if err == nil && w.At.View != nil {
		content, err = w.At.View.In(content)
	}
	if err != nil {
		return nil, false, err
	}
	if w.Query != nil {
		if err := w.Query.CheckPatched(res, pt, data, content); err != nil {
			return nil, false, err
		}
	}
	o, err = s.update(old, content, w)
	return o, false, err
}

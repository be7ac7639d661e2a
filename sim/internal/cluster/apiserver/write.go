package apiserver

import (
	"maps"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// withRunMetadata returns a state's content with the run-specific metadata, such as
// resourceVersion, added from the argument "own".
func (s *Server) withRunMetadata(state *kind.State, own map[string]any) map[string]any {
	content := maps.Clone(state.Content)
	if state.TellsTime {
		content = s.withCurrentTime(content).(map[string]any)
	}
	meta := make(map[string]any, len(jsonmap.Child(content, "metadata"))+len(kind.Own))
	maps.Copy(meta, jsonmap.Child(content, "metadata"))
	for _, key := range kind.Own {
		jsonmap.Set(meta, key, own[key])
	}
	content["metadata"] = meta
	return content
}

// withCurrentTime returns a copy of v with each kind.Now placeholder replaced by the current time.
func (s *Server) withCurrentTime(v any) any {
	return jsonobj.MapLeaves(v, func(leaf any) any {
		if text, _ := leaf.(string); text == kind.Now {
			return s.now()
		}
		return leaf
	})
}

// fitIntoEtcd returns etcd's error for an unsaved object that is too large. Only a bare server has this limit.
func (s *Server) fitIntoEtcd(o *Object, w params.WriteOptions) error {
	if s.bare == nil || w.DryRun || o.Resource().Internal {
		return nil
	}
	return s.bare.Etcd.Fit(o, w.Apply)
}

package apiserver

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/engine"
)

// Adopt wraps content received from another API server as an Object, without storing it. Numbers
// must be int64 or float64. The Object keeps the other server's resourceVersion. Adopt fails if
// this server does not serve the kind or the content has no resourceVersion.
func (s *Server) Adopt(content map[string]any) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	meta := child(content, "metadata")
	version, err := versions.ParseResourceVersion(text(meta, "resourceVersion"))
	if err != nil {
		return nil, badRequest("%v", err)
	}
	if version == 0 {
		return nil, apierrors.NewBadRequest("cannot adopt an object without metadata.resourceVersion")
	}
	ref := engine.Ref{Kind: res.key, Namespace: text(meta, "namespace"), Name: text(meta, "name")}
	return s.toStorage(&Object{res: res, ref: ref, key: ref.Key(), version: version, content: content})
}

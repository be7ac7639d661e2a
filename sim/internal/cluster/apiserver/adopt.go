package apiserver

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// Adopt wraps content received from another API server as an Object, without storing it. Numbers
// must be int64 or float64. The Object keeps the other server's resourceVersion. Adopt fails if
// this server does not serve the kind or the content has no resourceVersion.
func (s *Server) Adopt(content map[string]any) (*Object, error) {
	res, content, err := s.resolveContent(content)
	if err != nil {
		return nil, err
	}
	meta := jsonmap.Child(content, "metadata")
	version, err := versions.ParseResourceVersion(jsonmap.Text(meta, "resourceVersion"))
	if err != nil {
		return nil, apireply.BadRequest("%v", err)
	}
	if version == 0 {
		return nil, apierrors.NewBadRequest("cannot adopt an object without metadata.resourceVersion")
	}
	ref := engine.Ref{Kind: res.RefKind, Namespace: jsonmap.Text(meta, "namespace"), Name: jsonmap.Text(meta, "name")}
	return s.toStorage(objectstore.Wrap(res, ref, version, content))
}

package apiserver

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An Object is one immutable revision of an object. Its encodings and typed view are computed on
// first use, so, like the server, it is not safe for concurrent use.
type Object = objectstore.Object

// As returns an object revision decoded into its Go type, as in As[corev1.Pod](r). The result is
// decoded once per revision and shared, so it must not be modified. As panics if the kind has
// another Go type or the content does not fit the type.
func As[T any](r engine.Revision) *T {
	o, ok := r.(*Object)
	if !ok {
		panic(fmt.Sprintf("apiserver.As: want a revision of this server (*apiserver.Object), found %T", r))
	}
	return objectstore.DecodeAs[T](o)
}

// ToContent converts a typed object to content for Create, Update and Load, with apiVersion and
// kind set. It panics if the object's TypeMeta is empty and its type is neither built in nor that
// of a server's resource.
func ToContent(obj runtime.Object) map[string]any { return jsonmap.MustFromTyped(obj) }

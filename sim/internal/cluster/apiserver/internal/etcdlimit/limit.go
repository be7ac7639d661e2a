// Package etcdlimit refuses an object that is too large for etcd.
package etcdlimit

import (
	"fmt"
	"path"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1beta1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1beta1"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

// These sizes, in bytes, limit the transaction with which kube-apiserver writes an object to etcd.
const (
	DefaultMaxRequestBytes = 1536 << 10 // etcd's --max-request-bytes
	etcdClientLimit        = 2 << 20    // no flag of kube-apiserver changes its client's limit
	grpcAllowance          = 512 << 10  // etcd's gRPC server receives this much more than etcd accepts
	raftOverhead           = 17         // etcd measures a transaction inside its Raft request
)

// A SizeLimit checks the size of the objects that one server writes.
type SizeLimit struct {
	MaxRequestBytes int    // etcd's --max-request-bytes
	sizeBuffer      []byte // reused to measure each written object
}

// Fit returns etcd's error for an unsaved object that is too large. Like kube-apiserver, it first removes the
// managedFields of such an object, unless the write is an apply.
func (l *SizeLimit) Fit(o *objectstore.Object, isApply bool) error {
	if l.isClearlySmall(o) {
		return nil
	}
	size, err := transactionSize(o)
	if err != nil {
		return err
	}
	switch limit := l.MaxRequestBytes; {
	case size > etcdClientLimit:
		err = grpcSizeError("trying to send", size, etcdClientLimit)
	case size-grpcAllowance > limit:
		return grpcSizeError("grpc: received", size, limit+grpcAllowance) // kube-apiserver does not recognize this error
	case size+raftOverhead > limit:
		err = apireply.PlainError("etcdserver: request is too large")
	}
	if err == nil || isApply || o.Meta()["managedFields"] == nil {
		return err
	}
	delete(o.Meta(), "managedFields")
	return l.Fit(o, isApply)
}

func grpcSizeError(action string, size, limit int) error {
	return apireply.PlainError(fmt.Sprintf("rpc error: code = ResourceExhausted desc = %s message larger than max (%d vs. %d)", action, size, limit))
}

// isClearlySmall spares nearly all writes the slow conversion to their stored encoding.
func (l *SizeLimit) isClearlySmall(o *objectstore.Object) bool {
	const (
		roomForKeys    = 4096
		protobufGrowth = 4 // protobuf also encodes the empty fields that JSON omits
	)
	fits := func(size int) bool {
		if isStoredAsProtobuf(o.Resource()) {
			size *= protobufGrowth
		}
		return size+roomForKeys < min(l.MaxRequestBytes, etcdClientLimit)
	}
	if o.Resource().GroupKind != builtin.CRDKind && fits(MaxJSONSize(o.Content())) { // the encoding of a CRD's schemas is cached
		return true
	}
	l.sizeBuffer = kind.AppendJSON(l.sizeBuffer[:0], o.Content())
	return fits(len(l.sizeBuffer))
}

// MaxJSONSize returns an upper bound for the length of a value's JSON, without sorting keys or reading strings.
func MaxJSONSize(v any) int {
	const (
		escape   = len(`\u0000`)
		overhead = 32 // covers the longest number, or the punctuation of a key and its value
	)
	size := overhead
	switch x := v.(type) {
	case string:
		size += escape * len(x)
	case []any:
		for _, item := range x {
			size += MaxJSONSize(item)
		}
	case map[string]any:
		for key, value := range x {
			size += escape * len(key)
			if key == "fieldsV1" && jsonmap.AsMap(value) != nil {
				size += overhead + len(ownership.FieldSetText(jsonmap.AsMap(value)))
			} else {
				size += MaxJSONSize(value)
			}
		}
	}
	return size
}

func isStoredAsProtobuf(r *catalog.KindVersion) bool {
	return r.HasProtobuf && r.GroupKind != builtin.CRDKind && r.Kind != "APIService"
}

// transactionSize returns the size of the etcd transaction that stores an object. The transaction compares the key's
// revision and puts the value. For an update, it also reads the key if the comparison fails.
func transactionSize(o *objectstore.Object) (int, error) {
	value, err := storedEncoding(o)
	if err != nil {
		return 0, err
	}
	const tag = 1
	const comparisonTarget = tag + 1
	field := func(size int) int { return tag + protowire.SizeBytes(size) }
	key := field(len(etcdKey(o)))
	size := field(comparisonTarget + key + tag + protowire.SizeVarint(o.Version()))
	size += field(field(key + field(len(value))))
	if o.Version() != 0 {
		size += field(field(key))
	}
	return size, nil
}

// etcdPrefixes holds the built-in kinds whose keys do not begin with their plural.
var etcdPrefixes = map[string]string{
	"Endpoints": "services/endpoints", "Ingress": "ingress", "Node": "minions", "ReplicationController": "controllers", "Service": "services/specs",
}

func etcdKey(o *objectstore.Object) string {
	prefix := etcdPrefixes[o.Resource().Kind]
	if !isStoredAsProtobuf(o.Resource()) {
		prefix = o.Resource().Group + "/" + o.Resource().Plural
	} else if prefix == "" {
		prefix = o.Resource().Plural
	}
	return path.Join("/registry", prefix, o.Key())
}

// storedEncoding returns an object as etcd holds it.
func storedEncoding(o *objectstore.Object) ([]byte, error) {
	content := jsonmap.With(o.Content(), "metadata", jsonmap.With(o.Meta(), "resourceVersion", nil))
	if !isStoredAsProtobuf(o.Resource()) && o.Resource().GroupKind != builtin.CRDKind {
		return append(kind.AppendJSON(nil, content), '\n'), nil
	}
	typed, err := kind.Typed(content, o.Resource().New)
	if err != nil {
		return nil, err
	}
	if isStoredAsProtobuf(o.Resource()) {
		message, err := protobuf.Marshal(typed)
		return protobuf.Envelop(o.Resource().GVK(), message), err
	}
	// A CRD is stored as v1beta1, which has a schema only once if all versions share it.
	var internal apiextensions.CustomResourceDefinition
	if err := builtin.Scheme.Convert(typed, &internal, nil); err != nil {
		return nil, err
	}
	stored, err := builtin.Scheme.UnsafeConvertToVersion(&internal, apiextensionsv1beta1.SchemeGroupVersion)
	if err != nil {
		return nil, err
	}
	return append(kind.Marshal(stored), '\n'), nil
}

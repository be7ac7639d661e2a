package apiserver

import (
	"fmt"
	"path"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1beta1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1beta1"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

// These sizes, in bytes, limit the transaction with which kube-apiserver writes an object to etcd.
const (
	defaultEtcdLimit = 1536 << 10 // etcd's --max-request-bytes
	etcdClientLimit  = 2 << 20    // no flag of kube-apiserver changes its client's limit
	grpcAllowance    = 512 << 10  // etcd's gRPC server receives this much more than etcd accepts
	raftOverhead     = 17         // etcd measures a transaction inside its Raft request
)

// fitIntoEtcd returns etcd's error for an unsaved object that is too large. Like kube-apiserver, it first removes the
// managedFields of such an object, unless the write is an apply. Only a bare server has this limit.
func (s *Server) fitIntoEtcd(o *Object, w write) error {
	if s.bare == nil || w.dryRun || o.res.Internal || s.bare.isClearlySmall(o) {
		return nil
	}
	size, err := transactionSize(o)
	if err != nil {
		return err
	}
	switch limit := s.bare.etcdLimit; {
	case size > etcdClientLimit:
		err = grpcSizeError("trying to send", size, etcdClientLimit)
	case size-grpcAllowance > limit:
		return grpcSizeError("grpc: received", size, limit+grpcAllowance) // kube-apiserver does not recognize this error
	case size+raftOverhead > limit:
		err = plainError("etcdserver: request is too large")
	}
	if err == nil || w.apply || o.meta()["managedFields"] == nil {
		return err
	}
	delete(o.meta(), "managedFields")
	return s.fitIntoEtcd(o, w)
}

func grpcSizeError(action string, size, limit int) error {
	return plainError(fmt.Sprintf("rpc error: code = ResourceExhausted desc = %s message larger than max (%d vs. %d)", action, size, limit))
}

// isClearlySmall spares nearly all writes the slow conversion to their stored encoding.
func (c *bareConfig) isClearlySmall(o *Object) bool {
	const (
		roomForKeys    = 4096
		protobufGrowth = 4 // protobuf also encodes the empty fields that JSON omits
	)
	fits := func(size int) bool {
		if o.res.isStoredAsProtobuf() {
			size *= protobufGrowth
		}
		return size+roomForKeys < min(c.etcdLimit, etcdClientLimit)
	}
	if o.res.gk != crdKind && fits(maxJSONSize(o.content)) { // the encoding of a CRD's schemas is cached
		return true
	}
	c.sizeBuffer = kind.AppendJSON(c.sizeBuffer[:0], o.content)
	return fits(len(c.sizeBuffer))
}

// maxJSONSize returns an upper bound for the length of a value's JSON, without sorting keys or reading strings.
func maxJSONSize(v any) int {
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
			size += maxJSONSize(item)
		}
	case map[string]any:
		for key, value := range x {
			size += escape * len(key)
			if key == "fieldsV1" && asMap(value) != nil {
				size += overhead + len(fieldSetText(asMap(value)))
			} else {
				size += maxJSONSize(value)
			}
		}
	}
	return size
}

func (r *resource) isStoredAsProtobuf() bool {
	return r.hasProtobuf && r.gk != crdKind && r.Kind != "APIService"
}

// transactionSize returns the size of the etcd transaction that stores an object. The transaction compares the key's
// revision and puts the value. For an update, it also reads the key if the comparison fails.
func transactionSize(o *Object) (int, error) {
	value, err := storedEncoding(o)
	if err != nil {
		return 0, err
	}
	const tag = 1
	const comparisonTarget = tag + 1
	field := func(size int) int { return tag + protowire.SizeBytes(size) }
	key := field(len(etcdKey(o)))
	size := field(comparisonTarget + key + tag + protowire.SizeVarint(o.version))
	size += field(field(key + field(len(value))))
	if o.version != 0 {
		size += field(field(key))
	}
	return size, nil
}

// etcdPrefixes holds the built-in kinds whose keys do not begin with their plural.
var etcdPrefixes = map[string]string{
	"Endpoints": "services/endpoints", "Ingress": "ingress", "Node": "minions", "ReplicationController": "controllers", "Service": "services/specs",
}

func etcdKey(o *Object) string {
	prefix := etcdPrefixes[o.res.Kind]
	if !o.res.isStoredAsProtobuf() {
		prefix = o.res.Group + "/" + o.res.Plural
	} else if prefix == "" {
		prefix = o.res.Plural
	}
	return path.Join("/registry", prefix, o.key)
}

// storedEncoding returns an object as etcd holds it.
func storedEncoding(o *Object) ([]byte, error) {
	content := with(o.content, "metadata", with(o.meta(), "resourceVersion", nil))
	if !o.res.isStoredAsProtobuf() && o.res.gk != crdKind {
		return append(kind.AppendJSON(nil, content), '\n'), nil
	}
	typed, err := kind.Typed(content, o.res.New)
	if err != nil {
		return nil, err
	}
	if o.res.isStoredAsProtobuf() {
		message, err := protobuf.Marshal(typed)
		return protobuf.Envelop(o.res.GVK(), message), err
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

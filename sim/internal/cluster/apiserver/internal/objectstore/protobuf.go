package objectstore

import (
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
	"github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

// Protobuf does not carry the same object as JSON. It has no field for the kind and apiVersion of an
// embedded object, such as a StatefulSet's claim template, and it cannot tell an empty list from none.

// Every Kubernetes object and list has its metadata in the first field, and a list has its items in the second.
const (
	MetadataField protowire.Number = 1
	ItemsField    protowire.Number = 2
)

// AppendField appends a message to a protobuf encoding, as the field with the given number.
func AppendField(to []byte, field protowire.Number, message []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(to, field, protowire.BytesType), message)
}

// afterMetadata caches the encoding of all fields of a state other than its metadata, across all runs
// of the process. The metadata holds everything in which the runs differ.
var afterMetadata memo.Memo[memo.Hash, []byte]

// Protobuf returns the object in protobuf, without an envelope. It is shared and must not be modified.
func (o *Object) Protobuf() ([]byte, error) {
	if o.binary != nil {
		return o.binary, nil
	}
	typed, err := o.Typed()
	if err != nil {
		return nil, err
	}
	meta, err := protobuf.Marshal(typed.(metav1.ObjectMetaAccessor).GetObjectMeta())
	if err != nil {
		return nil, err
	}
	rest, err := afterMetadata.Get(o.State().ID, func() ([]byte, error) {
		withoutMeta := shallowCopy(typed)
		*withoutMeta.(metav1.ObjectMetaAccessor).GetObjectMeta().(*metav1.ObjectMeta) = metav1.ObjectMeta{}
		// Encoding a Quantity modifies it, and concurrent runs share the typed object.
		whole, err := protobuf.Marshal(withoutMeta.DeepCopyObject())
		if err != nil {
			return nil, err
		}
		_, _, size := protowire.ConsumeField(whole)
		return whole[size:], nil
	})
	if err != nil {
		return nil, err
	}
	o.binary = append(AppendField(make([]byte, 0, len(meta)+len(rest)+binary.MaxVarintLen32+1), MetadataField, meta), rest...)
	return o.binary, nil
}

// MetadataProtobuf is like Protobuf, for the object as PartialObjectMetadata.
func (o *Object) MetadataProtobuf() ([]byte, error) {
	partial, err := kind.Typed(map[string]any{"metadata": o.Meta()}, func() runtime.Object { return &metav1.PartialObjectMetadata{} })
	if err != nil {
		return nil, err
	}
	return protobuf.Marshal(partial)
}

package controllers

import (
	"encoding/json"
	"io"
	_ "unsafe" // for go:linkname

	apps "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// revisionCodec is the codec with which the StatefulSet controller creates and applies revisions. Each
// reconcile converts the whole StatefulSet to and from JSON ten times, and uses only the spec of the results.
//
//go:linkname revisionCodec k8s.io/kubernetes/pkg/controller/statefulset.patchCodec
var revisionCodec runtime.Codec

func init() { revisionCodec = specCodec{revisionCodec} }

// specCodec encodes a StatefulSet without its metadata and status.
type specCodec struct{ runtime.Codec }

// Encode implements runtime.Encoder.
func (c specCodec) Encode(object runtime.Object, w io.Writer) error {
	set, ok := object.(*apps.StatefulSet)
	if !ok {
		return c.Codec.Encode(object, w)
	}
	return json.NewEncoder(w).Encode(struct {
		Spec *apps.StatefulSetSpec `json:"spec"`
	}{&set.Spec})
}

package oracle

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/kubelet"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/state"
	"github.com/vmreplay/vmreplay/sim/internal/engine/statetest"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/check"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"
)

// The operator creates a ConfigMap, and adopts it in a second write. A crash between the two loses the owner.
func TestSameEndComparesOwnership(t *testing.T) {
	const (
		created = "user Site s | op ConfigMap c data: {a: b}, metadata: {labels: {app: s, config-hash: 9f86d081}, finalizers: [a/b, c/d]}"
		adopted = created + " | op ConfigMap c metadata: {ownerReferences: [{kind: Site, name: s, uid: x}]}"
	)
	reference := statetest.Trace(t, adopted)
	sameEnd := check.Ends{MetadataLast: true}
	for _, content := range state.FinalState("op", []*engine.Trace{reference, reference}) {
		sameEnd.Objects = append(sameEnd.Objects, syntax.Object{Kind: "ConfigMap", Content: content})
	}
	for writes, want := range map[string]string{
		adopted: "",
		created: "metadata.ownerReferences",
		adopted + " | op ConfigMap c metadata: {labels: {app: null}}": "metadata.labels.app",
		adopted + " | op ConfigMap c metadata: {finalizers: [a/b]}":   "metadata.finalizers",
		created + " | op ConfigMap c data: {a: c}":                    "data.a",
		// Another UID, another hash and another order are no difference.
		created + " | op ConfigMap c metadata: {ownerReferences: [{kind: Site, name: s, uid: z}], labels: {config-hash: 60303ae2}, finalizers: [c/d, a/b]}": "",
	} {
		end := state.StateAt(statetest.Trace(t, writes), nil, 0)
		var fields []string
		for _, m := range sameEnd.Mismatches(func(kind, key string) map[string]any { return end.Content(engine.ParseKey(kind, key)) }) {
			fields = append(fields, m.Field)
		}
		if got := strings.Join(fields, " "); got != want {
			t.Errorf("%s: got the mismatches %q, want %q", writes, got, want)
		}
	}
}

// The first mismatch enters the ID of a finding, so a check without metadataLast must report all in the order of paths.
func TestWrittenFinalStateReportsMetadataInOrder(t *testing.T) {
	want := statetest.Decode(t, "metadata: {name: c, finalizers: [a/b, c/d], labels: {app: s}}, spec: {size: 1}")
	found := statetest.Decode(t, "metadata: {name: c, finalizers: [c/d, a/b]}, spec: {size: 2}")
	written := check.Ends{Objects: []syntax.Object{{Kind: "Site", Content: want}}}
	var fields []string
	for _, m := range written.Mismatches(func(string, string) map[string]any { return found }) {
		fields = append(fields, m.Field)
	}
	if got, want := strings.Join(fields, " "), "metadata.finalizers[0] metadata.finalizers[1] metadata.labels.app spec.size"; got != want {
		t.Errorf("got the mismatches %q, want %q", got, want)
	}
}

// Package state cannot import the kubelet, whose addresses it masks.
func TestMaskedPodNetwork(t *testing.T) {
	if state.PodNetwork != kubelet.PodNetwork {
		t.Errorf("the mask has %s, and the kubelet %s", state.PodNetwork, kubelet.PodNetwork)
	}
}

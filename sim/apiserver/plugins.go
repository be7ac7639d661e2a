package apiserver

import (
	"context"
	"encoding/binary"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/run/emulation"
	"github.com/vmreplay/vmreplay/sim/recent"
)

// ProtectStorage makes the server add protection finalizers to new claims and volumes. The
// controller that removes those finalizers calls it.
func (s *Server) ProtectStorage() { s.protectStorage = true }

// A pluginChain runs kube-apiserver's built-in admission plugins on one write, in either the
// mutating or the validating phase.
type pluginChain struct {
	*Server
	res      *resource
	object   map[string]any
	old      *Object
	mutating bool

	plugins []string
	read    []*Object // the objects that the plugins read
}

// A pluginInput holds everything that the result of a pluginChain depends on.
type pluginInput struct {
	release                    emulation.Release
	object, old                recent.Hash
	mutating, noTolerations    bool
	subresource, plugins, read string
}

type pluginResult struct {
	changed  map[string]any
	warnings kind.Warnings
}

// pluginResults caches results across all runs of the process, as kind.Rules does.
var pluginResults recent.Memo[pluginInput, pluginResult]

// runPlugins runs the mutating or the validating admission plugins. Mutation modifies object and
// its metadata map, so these must not be shared.
func (s *Server) runPlugins(res *resource, object map[string]any, old *Object, w write, mutating bool) error {
	if res.custom || w.reviewed || w.subresource == "status" {
		return nil
	}
	h := pluginChain{Server: s, res: res, object: object, old: old, mutating: mutating}
	if h.selectPlugins(); h.plugins == nil {
		return nil
	}
	result, err := pluginResults.Get(h.input(w.subresource), func() (pluginResult, error) { return h.run(w.subresource) })
	w.query.warn(result.warnings)
	if result.changed != nil {
		set(object, "spec", result.changed["spec"])
		for _, key := range []string{"annotations", "finalizers"} {
			set(child(object, "metadata"), key, child(result.changed, "metadata")[key])
		}
	}
	return err
}

// noOpNeedsPlugins reports whether a plugin may run on an update that leaves an object unchanged. The
// validating plugins then see the stored content. The mutating plugins see the request, but the only
// updates that select them are those of pods.
func (s *Server) noOpNeedsPlugins(o *Object, subresource string) bool {
	if o.res.custom || subresource == "status" {
		return false
	}
	h := pluginChain{Server: s, res: o.res, object: o.content, old: o}
	h.selectPlugins()
	return h.plugins != nil || o.res.gk == podKind
}

func (h *pluginChain) input(subresource string) pluginInput {
	var read []byte
	for _, o := range h.read {
		read = binary.BigEndian.AppendUint64(read, uint64(o.State().ID))
	}
	m := pluginInput{object: kind.Identify(h.object), mutating: h.mutating, subresource: subresource, plugins: strings.Join(h.plugins, " "), read: string(read)}
	m.release = h.catalog.release
	m.noTolerations = h.disabled("DefaultTolerationSeconds")
	if h.old != nil {
		m.old = h.old.State().ID
	}
	return m
}

func (h *pluginChain) run(subresource string) (result pluginResult, err error) {
	var before runtime.Object
	res, codec, operation := h.res, h.res.Rules.Code().Codec, admission.Create
	object := maps.Clone(h.object)
	if h.mutating && subresource == "" {
		h.addDefaultTolerations(res, object) // before a RuntimeClass adds its own tolerations
	}
	typed, err := codec.Decode(object)
	if h.old != nil && err == nil {
		operation = admission.Update
		before, err = codec.Decode(h.old.content)
	}
	read := make([]any, len(h.read))
	for i := 0; i < len(read) && err == nil; i++ {
		read[i], err = h.read[i].decode()
	}
	if err != nil {
		return result, err
	}
	ref := refOf(res, child(object, "metadata"))
	a := admission.NewAttributesRecord(typed, before, res.GVK(), ref.Namespace, ref.Name, res.gr.WithVersion(res.Version), subresource, operation, nil, false, kind.Everybody)
	err = builtin.Admit(warning.WithWarningRecorder(context.Background(), &result.warnings), h.plugins, read, a, h.mutating)
	if err == nil && h.mutating {
		result.changed, err = codec.Encode(typed)
	}
	return result, err
}

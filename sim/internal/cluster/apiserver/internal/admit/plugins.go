package admit

import (
	"context"
	"encoding/binary"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/objectstore"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// A pluginChain runs kube-apiserver's built-in admission plugins on one write, in either the
// mutating or the validating phase.
type pluginChain struct {
	*Admitter
	res      *catalog.KindVersion
	object   map[string]any
	old      *objectstore.Object
	mutating bool

	plugins []string
	read    []*objectstore.Object // the objects that the plugins read
}

// A pluginInput holds everything that the result of a pluginChain depends on.
type pluginInput struct {
	release                    emulation.Release
	object, old                memo.Hash
	mutating, noTolerations    bool
	subresource, plugins, read string
}

type pluginResult struct {
	changed  map[string]any
	warnings kind.Warnings
}

// pluginResults caches results across all runs of the process, as kind.Rules does.
var pluginResults memo.Memo[pluginInput, pluginResult]

// RunPlugins runs the mutating or the validating admission plugins. Mutation modifies object and
// its metadata map, so these must not be shared.
func (c *Admitter) RunPlugins(res *catalog.KindVersion, object map[string]any, old *objectstore.Object, w params.WriteOptions, mutating bool) error {
	if res.IsCustom || w.Reviewed || w.Subresource == "status" {
		return nil
	}
	h := pluginChain{Admitter: c, res: res, object: object, old: old, mutating: mutating}
	if h.selectPlugins(); h.plugins == nil {
		return nil
	}
	result, err := pluginResults.Get(h.input(w.Subresource), func() (pluginResult, error) { return h.run(w.Subresource) })
	w.Query.Warn(result.warnings)
	if result.changed != nil {
		jsonmap.Set(object, "spec", result.changed["spec"])
		for _, key := range []string{"annotations", "finalizers"} {
			jsonmap.Set(jsonmap.Child(object, "metadata"), key, jsonmap.Child(result.changed, "metadata")[key])
		}
	}
	return err
}

// NoOpNeedsPlugins reports whether a plugin may run on an update that leaves an object unchanged. The
// validating plugins then see the stored content. The mutating plugins see the request, but the only
// updates that select them are those of pods.
func (c *Admitter) NoOpNeedsPlugins(o *objectstore.Object, subresource string) bool {
	if o.Resource().IsCustom || subresource == "status" {
		return false
	}
	h := pluginChain{Admitter: c, res: o.Resource(), object: o.Content(), old: o}
	h.selectPlugins()
	return h.plugins != nil || o.Resource().GroupKind == builtin.PodKind
}

func (h *pluginChain) input(subresource string) pluginInput {
	var read []byte
	for _, o := range h.read {
		read = binary.BigEndian.AppendUint64(read, uint64(o.State().ID))
	}
	m := pluginInput{object: kind.Identify(h.object), mutating: h.mutating, subresource: subresource, plugins: strings.Join(h.plugins, " "), read: string(read)}
	m.release = h.Catalog().Release
	m.noTolerations = h.Flags().Disabled("DefaultTolerationSeconds")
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
		before, err = codec.Decode(h.old.Content())
	}
	read := make([]any, len(h.read))
	for i := 0; i < len(read) && err == nil; i++ {
		read[i], err = h.read[i].Typed()
	}
	if err != nil {
		return result, err
	}
	ref := objectstore.RefOf(res, jsonmap.Child(object, "metadata"))
	a := admission.NewAttributesRecord(typed, before, res.GVK(), ref.Namespace, ref.Name, res.GroupResource.WithVersion(res.Version), subresource, operation, nil, false, kind.Everybody)
	err = builtin.Admit(warning.WithWarningRecorder(context.Background(), &result.warnings), h.plugins, read, a, h.mutating)
	if err == nil && h.mutating {
		result.changed, err = codec.Encode(typed)
	}
	return result, err
}

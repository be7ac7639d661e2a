package libraries

import (
	"github.com/vmreplay/vmreplay/sim/internal/build/patch"
	"github.com/vmreplay/vmreplay/sim/internal/engine/capability"
)

// cacheReads supplies protocol.CacheRead. Its anchors are the same from release 0.2 to 0.25.
var cacheReads = &patch.Patch{
	Name:       "cache-reads",
	Purpose:    "reports each get and list that controller-runtime's cache serves",
	Necessity:  patch.AddsCapability,
	Capability: capability.CacheReads,
	Module:     controllerRuntime,
	Package:    "pkg/cache",
	Edits: []patch.SourceEdit{
		patch.Func("pkg/cache/internal/cache_reader.go", "CacheReader.Get").Statement("obj, exists, err :=").
			After(`c.vmreplayGot(key, exists)`),
		patch.Func("pkg/cache/internal/cache_reader.go", "CacheReader.List").Statement("listOpts.ApplyOptions(").
			After(`defer c.vmreplayListed(&listOpts, out)`),
	},
	Adds: map[string]string{
		"pkg/cache/internal/vmreplay_cache_reader.go": `package internal

import (
	"reflect"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var vmreplayOnRead func(apiVersion, kind, namespace, name, labels, fields string, found bool)

func (c *CacheReader) vmreplayGot(key client.ObjectKey, found bool) {
	if vmreplayOnRead != nil && key.Name != "" {
		apiVersion, kind := c.groupVersionKind.ToAPIVersionAndKind()
		vmreplayOnRead(apiVersion, kind, key.Namespace, key.Name, "", "", found)
	}
}

func (c *CacheReader) vmreplayListed(o *client.ListOptions, out runtime.Object) {
	if vmreplayOnRead != nil {
		apiVersion, kind := c.groupVersionKind.ToAPIVersionAndKind()
		vmreplayOnRead(apiVersion, kind, o.Namespace, "", vmreplayText(o.LabelSelector), vmreplayText(o.FieldSelector), meta.LenList(out) > 0)
	}
}

// vmreplayText omits a selector that is a map: ranging over it would draw a random number and change the run.
func vmreplayText(selector interface{ String() string }) string {
	if selector == nil || reflect.TypeOf(selector).Kind() == reflect.Map {
		return ""
	}
	return selector.String()
}
`,
	},
}

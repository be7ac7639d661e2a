package tree

// cacheReadsEdit makes controller-runtime report each get and list that its cache serves: see
// lockstep.CacheRead. The lines that it extends are the same from release 0.2 to 0.25.
var cacheReadsEdit = dependencyEdit{
	module:  "sigs.k8s.io/controller-runtime",
	file:    "pkg/cache/internal/cache_reader.go",
	without: "reads from its cache are not recorded",
	insertions: []insertion{
		{after: "\tobj, exists, err := c.indexer.GetByKey(storeKey)", text: "; c.vmreplayGot(key, exists)"},
		{after: "\tlistOpts.ApplyOptions(opts)", text: "; defer c.vmreplayListed(&listOpts, out)"},
	},
	added: `package internal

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
}

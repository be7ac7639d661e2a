package catalog

import (
	"fmt"

	"k8s.io/apimachinery/pkg/version"
	"k8s.io/apiserver/pkg/endpoints/deprecation"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
)

// DeprecationWarnings returns the warning for a request in a deprecated version of a kind, or nothing. The function
// CRDNamed returns a stored CRD, or nil.
func (c *KindCatalog) DeprecationWarnings(e Endpoint, crdNamed func(string) map[string]any) []string {
	res := e.Res
	if res.IsCustom {
		if definition := crdNamed(res.GroupResource.String()); definition != nil {
			return customDeprecationWarnings(res, outline.Versions(definition))
		}
	} else if res.RefKind == "Endpoints" || e.View != nil { // no other stored version of a built-in kind is deprecated
		object := e.Shown.New()
		object.GetObjectKind().SetGroupVersionKind(e.Shown.GVK())
		if deprecation.IsDeprecated(object, 1, c.Release.Version.Minor()) {
			return []string{deprecation.WarningMessage(object)}
		}
	}
	return nil
}

func customDeprecationWarnings(res *KindVersion, versions []any) []string {
	var requested map[string]any
	best := res.Version
	for _, e := range versions {
		v := jsonmap.AsMap(e)
		if name := jsonmap.Text(v, "name"); name == res.Version {
			requested = v
		} else if v["served"] == true && v["deprecated"] != true && version.CompareKubeAwareVersionStrings(name, best) > 0 {
			best = name
		}
	}
	switch own := jsonmap.Text(requested, "deprecationWarning"); {
	case requested["deprecated"] != true:
		return nil
	case own != "":
		return []string{own}
	case best == res.Version:
		return []string{fmt.Sprintf("%s %s is deprecated", res.APIVersion, res.Kind)}
	}
	return []string{fmt.Sprintf("%s %s is deprecated; use %s/%s %[2]s", res.APIVersion, res.Kind, res.Group, best)}
}

package apiserver

import (
	"fmt"

	"k8s.io/apimachinery/pkg/version"
	"k8s.io/apiserver/pkg/endpoints/deprecation"

	"github.com/vmreplay/vmreplay/sim/apiserver/internal/outline"
)

// deprecationWarnings returns the warning for a request in a deprecated version of a kind, or nothing.
func (s *Server) deprecationWarnings(e endpoint) []string {
	res := e.res
	if res.custom {
		if definition := s.lookUp(crdKind.Kind, res.gr.String()); definition != nil {
			return customDeprecationWarnings(res, outline.Versions(definition.content))
		}
	} else if res.key == "Endpoints" || e.view != nil { // no other stored version of a built-in kind is deprecated
		object := e.as.New()
		object.GetObjectKind().SetGroupVersionKind(e.as.GVK())
		if deprecation.IsDeprecated(object, 1, s.catalog.release.Version.Minor()) {
			return []string{deprecation.WarningMessage(object)}
		}
	}
	return nil
}

func customDeprecationWarnings(res *resource, versions []any) []string {
	var requested map[string]any
	best := res.Version
	for _, e := range versions {
		v := asMap(e)
		if name := text(v, "name"); name == res.Version {
			requested = v
		} else if v["served"] == true && v["deprecated"] != true && version.CompareKubeAwareVersionStrings(name, best) > 0 {
			best = name
		}
	}
	switch own := text(requested, "deprecationWarning"); {
	case requested["deprecated"] != true:
		return nil
	case own != "":
		return []string{own}
	case best == res.Version:
		return []string{fmt.Sprintf("%s %s is deprecated", res.apiVersion, res.Kind)}
	}
	return []string{fmt.Sprintf("%s %s is deprecated; use %s/%s %[2]s", res.apiVersion, res.Kind, res.Group, best)}
}

package catalog

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/discovery"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// aggregatedType is the media type of aggregated discovery, which returns all kinds in two
// responses, /api and /apis. Clients that do not accept it request each group version.
const aggregatedType = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

var aggregatedHeader = map[string]string{"Content-Type": aggregatedType}

// wantsAggregated reports whether the client prefers aggregated discovery.
func wantsAggregated(accept string) bool {
	first, _, _ := strings.Cut(accept, ",")
	return apireply.MediaParameter(first, "as") == "APIGroupDiscoveryList" && apireply.MediaParameter(first, "v") == "v2"
}

// ServeDiscovery returns the discovery document at a path without leading and trailing slashes, or nil if there is none.
func (c *KindCatalog) ServeDiscovery(path, accept string) *engine.Response {
	found := c.discovery()[path]
	if found == nil {
		return nil
	}
	if all := c.discovery()[aggregatedType+path]; all != nil && wantsAggregated(accept) {
		return &engine.Response{Status: http.StatusOK, Header: aggregatedHeader, Body: all}
	}
	return apireply.JSON(http.StatusOK, found)
}

// PathIndex returns the list of paths that a server has at "/".
func (c *KindCatalog) PathIndex() []byte { return c.discovery()[indexKey] }

// discoveryDocuments encodes the discovery responses by path: the lists of versions and groups,
// each group, and the resources of each group version. The keys of the aggregated documents are
// aggregatedType followed by "api" or "apis".
func discoveryDocuments(c *KindCatalog) map[string][]byte {
	core, named := groupsOf(c)
	docs := map[string][]byte{
		"version":               kind.Marshal(versionInfo(c.Release.Version)),
		"api":                   kind.Marshal(metav1.APIVersions{TypeMeta: metav1.TypeMeta{Kind: "APIVersions"}, Versions: []string{"v1"}}),
		aggregatedType + "api":  kind.Marshal(core),
		aggregatedType + "apis": kind.Marshal(named),
	}
	for _, all := range []apidiscoveryv2.APIGroupDiscoveryList{core, named} {
		groups, lists, _ := discovery.SplitGroupsAndResources(all)
		for gv, list := range lists {
			docs[ListPath(gv.String())] = kind.Marshal(legacyResourceList(gv, list))
		}
		if len(all.Items) > 0 && all.Items[0].Name == "" {
			continue // /apis does not list the core group
		}
		groups.TypeMeta = metav1.TypeMeta{Kind: "APIGroupList", APIVersion: "v1"}
		docs["apis"] = kind.Marshal(groups)
		for _, g := range groups.Groups {
			g.TypeMeta = metav1.TypeMeta{Kind: "APIGroup", APIVersion: "v1"}
			docs["apis/"+g.Name] = kind.Marshal(g)
		}
	}
	docs[indexKey] = indexOf(docs)
	return docs
}

// indexKey is the key of the list of paths at "/". Controllers that manage other clusters request it as a health probe.
const indexKey = "/"

// indexOf encodes the list of paths of a server with some discovery documents.
func indexOf(docs map[string][]byte) []byte {
	index := metav1.RootPaths{Paths: []string{"/apis/", "/healthz", "/livez", "/readyz", "/openapi/v2", "/openapi/v3", "/openapi/v3/"}}
	for path := range docs {
		if !strings.HasPrefix(path, aggregatedType) {
			index.Paths = append(index.Paths, "/"+path)
		}
	}
	slices.Sort(index.Paths)
	return kind.Marshal(index)
}

// legacyResourceList converts a resource list to the form of non-aggregated discovery, which omits
// a resource's group and version if they equal the list's.
func legacyResourceList(gv schema.GroupVersion, list *metav1.APIResourceList) *metav1.APIResourceList {
	list.TypeMeta = metav1.TypeMeta{Kind: "APIResourceList", APIVersion: "v1"}
	if gv.Group == "" {
		list.APIVersion = "" // the core group predates this field
	}
	for i := range list.APIResources {
		r := &list.APIResources[i]
		if r.Group == gv.Group && r.Version == gv.Version {
			r.Group, r.Version = "", ""
		}
		if strings.Contains(r.Name, "/") {
			r.SingularName = ""
		}
	}
	return list
}

// groupsOf returns the core group and the named groups, in kube-apiserver's order.
func groupsOf(c *KindCatalog) (core, named apidiscoveryv2.APIGroupDiscoveryList) {
	about := metav1.TypeMeta{Kind: "APIGroupDiscoveryList", APIVersion: apidiscoveryv2.SchemeGroupVersion.String()}
	core.TypeMeta, named.TypeMeta = about, about
	for _, e := range slices.SortedStableFunc(slices.Values(c.Served), compareDiscoveryOrder) {
		gv, list := e.GroupVersion(), &named
		if gv.Group == "" {
			list = &core
		}
		i := slices.IndexFunc(list.Items, func(g apidiscoveryv2.APIGroupDiscovery) bool { return g.Name == gv.Group })
		if i < 0 {
			i = len(list.Items)
			list.Items = append(list.Items, apidiscoveryv2.APIGroupDiscovery{ObjectMeta: metav1.ObjectMeta{Name: gv.Group}})
		}
		versions := &list.Items[i].Versions
		i = slices.IndexFunc(*versions, func(v apidiscoveryv2.APIVersionDiscovery) bool { return v.Version == gv.Version })
		if i < 0 {
			i = len(*versions)
			*versions = append(*versions, apidiscoveryv2.APIVersionDiscovery{Version: gv.Version, Freshness: apidiscoveryv2.DiscoveryFreshnessCurrent})
		}
		version := &(*versions)[i]
		version.Resources = append(version.Resources, discoveryEntry(e))
		slices.SortFunc(version.Resources, func(a, b apidiscoveryv2.APIResourceDiscovery) int { return strings.Compare(a.Resource, b.Resource) })
	}
	return core, named
}

// compareDiscoveryOrder orders group versions as kube-apiserver lists them. The order matters: if
// several groups have a resource name, clients use the first. Custom groups come last, sorted by
// name, and their versions from the most stable: v1, v1beta1, v1alpha1.
func compareDiscoveryOrder(a, b Endpoint) int {
	order, x, y := builtin.Versions(), a.GroupVersion(), b.GroupVersion()
	i, j := slices.Index(order, x), slices.Index(order, y)
	if i < 0 && j < 0 {
		return cmp.Or(strings.Compare(x.Group, y.Group), version.CompareKubeAwareVersionStrings(y.Version, x.Version))
	}
	return cmp.Compare(uint(i), uint(j)) // as a uint, -1 (not found) sorts last
}

// ListPath returns the path at which discovery lists the resources of a group version.
func ListPath(groupVersion string) string {
	if groupVersion == "v1" {
		return "api/v1"
	}
	return "apis/" + groupVersion
}

// customVerbs are the verbs of a custom resource, in kube-apiserver's order.
var customVerbs = metav1.Verbs{"delete", "deletecollection", "get", "list", "patch", "create", "update", "watch"}

func discoveryEntry(e Endpoint) apidiscoveryv2.APIResourceDiscovery {
	r, itself := e.Res, &metav1.GroupVersionKind{Kind: e.Res.Kind}
	if r.IsCustom { // built-in kinds omit their group and version
		itself.Group, itself.Version = e.GroupVersion().Group, e.GroupVersion().Version
	}
	found := apidiscoveryv2.APIResourceDiscovery{Resource: r.Plural, ResponseKind: itself, Scope: apidiscoveryv2.ScopeCluster,
		SingularResource: r.Singular, Verbs: r.Verbs, ShortNames: r.ShortNames, Categories: r.Categories}
	if r.Verbs == nil {
		found.Verbs = customVerbs
	}
	if r.Namespaced {
		found.Scope = apidiscoveryv2.ScopeNamespace
	}
	if r.Status {
		found.Subresources = append(found.Subresources, apidiscoveryv2.APISubresourceDiscovery{Subresource: "status", ResponseKind: itself, Verbs: metav1.Verbs{"get", "patch", "update"}})
	}
	for _, sub := range r.Subresources {
		if r.HasSubresource(sub.Name) {
			found.Subresources = append(found.Subresources, apidiscoveryv2.APISubresourceDiscovery{
				Subresource: sub.Name, ResponseKind: new(metav1.GroupVersionKind(sub.Body)), Verbs: sub.Verbs})
		}
	}
	slices.SortFunc(found.Subresources, func(a, b apidiscoveryv2.APISubresourceDiscovery) int {
		return strings.Compare(a.Subresource, b.Subresource)
	})
	return found
}

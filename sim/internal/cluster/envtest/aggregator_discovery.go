package envtest

import (
	"encoding/json"
	"net/http"
	"slices"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	registrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kube-aggregator/pkg/apis/apiregistration/v1/helper"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// groups returns the named groups of all APIServices, with groups and versions in the order of their priorities.
func (a *aggregator) groups() []metav1.APIGroup {
	var all []*registrationv1.APIService
	for _, o := range a.api.List(apiServiceKind, "") {
		if s := apiserver.As[registrationv1.APIService](o); s.Spec.Group != "" && s.Spec.Group != registrationv1.GroupName {
			all = append(all, s)
		}
	}
	own := &registrationv1.APIService{Spec: registrationv1.APIServiceSpec{Group: registrationv1.GroupName, Version: "v1"}}
	groups := []metav1.APIGroup{groupOf(own)}
	for _, versions := range helper.SortedByGroupAndVersion(all) {
		groups = append(groups, groupOf(versions...))
	}
	return groups
}

func groupOf(versions ...*registrationv1.APIService) metav1.APIGroup {
	group := metav1.APIGroup{Name: versions[0].Spec.Group}
	for _, s := range versions {
		group.Versions = append(group.Versions, metav1.GroupVersionForDiscovery{GroupVersion: group.Name + "/" + s.Spec.Version, Version: s.Spec.Version})
	}
	group.PreferredVersion = group.Versions[0]
	return group
}

// describeGroup answers /apis/NAME, given the answer without the aggregation layer.
func (a *aggregator) describeGroup(name string, local *engine.Response) *engine.Response {
	for _, group := range a.groups() {
		if group.Name == name {
			group.TypeMeta = metav1.TypeMeta{Kind: "APIGroup", APIVersion: "v1"}
			return &engine.Response{Status: http.StatusOK, Header: map[string]string{"Content-Type": runtime.ContentTypeJSON}, Body: kind.Marshal(group)}
		}
	}
	return local
}

// listGroups answers /apis in the format of the answer without the aggregation layer.
func (a *aggregator) listGroups(local *engine.Response) *engine.Response {
	var list apidiscoveryv2.APIGroupDiscoveryList
	_ = json.Unmarshal(local.Body, &list) // an error leaves the kind empty
	switch list.Kind {
	case "APIGroupList":
		local.Body = kind.Marshal(metav1.APIGroupList{TypeMeta: list.TypeMeta, Groups: a.groups()})
	case "APIGroupDiscoveryList":
		list.Items = a.withRemoteVersions(list.Items)
		local.Body = kind.Marshal(list)
	}
	return local
}

// withRemoteVersions adds the versions of aggregated servers to aggregated discovery.
func (a *aggregator) withRemoteVersions(local []apidiscoveryv2.APIGroupDiscovery) (merged []apidiscoveryv2.APIGroupDiscovery) {
	byName := map[string]apidiscoveryv2.APIVersionDiscovery{}
	for _, group := range local {
		for _, v := range group.Versions {
			byName[v.Version+"."+group.Name] = v
		}
	}
	for name, r := range a.registered {
		if r.Spec.Service != nil {
			byName[name] = r.discovery()
		}
	}
	for _, group := range a.groups() {
		entry := apidiscoveryv2.APIGroupDiscovery{ObjectMeta: metav1.ObjectMeta{Name: group.Name}}
		for _, v := range group.Versions {
			if found, ok := byName[v.Version+"."+group.Name]; ok {
				entry.Versions = append(entry.Versions, found)
			}
		}
		merged = append(merged, entry)
	}
	return slices.DeleteFunc(merged, func(group apidiscoveryv2.APIGroupDiscovery) bool { return len(group.Versions) == 0 })
}

func (r *registration) discovery() apidiscoveryv2.APIVersionDiscovery {
	if !r.isCurrent {
		return apidiscoveryv2.APIVersionDiscovery{Version: r.Spec.Version, Freshness: apidiscoveryv2.DiscoveryFreshnessStale}
	}
	return apidiscoveryv2.APIVersionDiscovery{Version: r.Spec.Version, Freshness: apidiscoveryv2.DiscoveryFreshnessCurrent, Resources: r.resources}
}

package apiserver

import (
	_ "embed"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	flowcontrol "k8s.io/apiserver/pkg/apis/flowcontrol/bootstrap"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/admit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/outline"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/ownership"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/params"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/serverflags"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// This file makes the objects that kube-apiserver itself maintains, and that only a bare server has.

//go:embed bare.yaml
var bareObjects string

// serverManager is the field manager of kube-apiserver's own writes.
const serverManager = "kube-apiserver"

// initialObjects returns the objects that a bare server starts with, given those of a cluster.
func initialObjects(c *serverflags.BareFlags, cluster []map[string]any, now time.Time) []map[string]any {
	address := netip.MustParsePrefix(c.ServiceRanges[0]).Addr().Next().String()
	values := strings.NewReplacer("$date", now.UTC().Format(time.DateOnly), "$address", address, "$ranges", string(kind.Marshal(c.ServiceRanges)))
	own := objectsIn(values.Replace(bareObjects), "")
	cluster = slices.DeleteFunc(cluster, func(a map[string]any) bool {
		return slices.ContainsFunc(own, func(b map[string]any) bool {
			return a["kind"] == b["kind"] && jsonmap.Child(a, "metadata")["name"] == jsonmap.Child(b, "metadata")["name"]
		})
	})
	return append(slices.Concat(cluster, own), ipAddress(address, engine.Ref{Namespace: "default", Name: "kubernetes"}))
}

// initialOwners returns the managedFields of an object that a server starts with.
func (s *Server) initialOwners(o *Object) []any {
	sent := admit.WithoutDefaults(o.Resource(), o.Content())
	if o.Resource().GroupKind == builtin.NamespaceKind {
		sent = jsonmap.With(sent, "spec", nil) // the strategy adds spec.finalizers
	}
	creation := ownership.PlainWrite{By: ownership.ManagerID{Manager: serverManager}, Object: sent, Now: s.now()}
	return o.Resource().Managers.EntriesAfter(creation, customVersions{server: s, res: o.Resource()})
}

// loadFlowControl loads the default objects of a kind, if the kind configures priority and fairness.
func (s *Server) loadFlowControl(res *catalog.KindVersion) {
	switch res.RefKind {
	case "FlowSchema":
		for _, o := range slices.Concat(flowcontrol.MandatoryFlowSchemas, flowcontrol.SuggestedFlowSchemas) {
			s.loadBootstrap(jsonmap.MustFromTyped(o))
		}
	case "PriorityLevelConfiguration":
		for _, o := range slices.Concat(flowcontrol.MandatoryPriorityLevelConfigurations, flowcontrol.SuggestedPriorityLevelConfigurations) {
			s.loadBootstrap(jsonmap.MustFromTyped(o))
		}
	}
}

// syncDerivedObjects keeps an IPAddress for each cluster IP, and an APIService for each group version of the CRDs.
func (s *Server) syncDerivedObjects(c engine.Change) {
	before, _ := c.Before.(*Object)
	after, _ := c.After.(*Object)
	switch c.Ref.Kind {
	case "Service":
		s.replaceDerived("IPAddress", ipAddressesOf(before), ipAddressesOf(after))
	case builtin.CRDKind.Kind:
		had, wanted := apiServicesOf(before), apiServicesOf(after)
		if maps.EqualFunc(had, wanted, func(_, _ map[string]any) bool { return true }) {
			return
		}
		for _, other := range s.List(builtin.CRDKind.Kind, "") { // CRDs of one group share their APIServices
			if len(had) == 0 {
				break
			}
			maps.Copy(wanted, apiServicesOf(other))
		}
		s.replaceDerived("APIService", had, wanted)
	}
}

// replaceDerived creates the wanted objects of a cluster-scoped kind, and removes the others of had. Both are by name.
func (s *Server) replaceDerived(kindName string, had, wanted map[string]map[string]any) {
	res := s.catalog.ByKind[kindName]
	if res == nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(had)) {
		if o := s.store(res).Get(name); o != nil && wanted[name] == nil {
			s.remove(o)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if s.store(res).Get(name) == nil {
			_, _ = s.create(res, wanted[name], params.WriteOptions{Manager: serverManager, Reviewed: true}) // the source object is valid, so this one is too
		}
	}
}

func ipAddressesOf(service *Object) map[string]map[string]any {
	byName := map[string]map[string]any{}
	addresses, _ := jsonmap.Child(service.ContentOrNil(), "spec")["clusterIPs"].([]any)
	for _, a := range addresses {
		if address, _ := a.(string); address != "None" {
			byName[address] = ipAddress(address, service.Ref())
		}
	}
	return byName
}

func ipAddress(address string, service engine.Ref) map[string]any {
	family := "IPv4"
	if strings.Contains(address, ":") {
		family = "IPv6"
	}
	labels := map[string]any{"ipaddress.kubernetes.io/ip-family": family, "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io"}
	return map[string]any{"apiVersion": "networking.k8s.io/v1", "kind": "IPAddress", "metadata": map[string]any{"name": address, "labels": labels},
		"spec": map[string]any{"parentRef": map[string]any{"resource": "services", "namespace": service.Namespace, "name": service.Name}}}
}

func apiServicesOf(definition *Object) map[string]map[string]any {
	byName := map[string]map[string]any{}
	if definition == nil {
		return byName
	}
	for _, v := range outline.Versions(definition.Content()) {
		gv := schema.GroupVersion{Group: jsonmap.Text(jsonmap.Child(definition.Content(), "spec"), "group"), Version: jsonmap.Text(jsonmap.AsMap(v), "name")}
		if _, isBuiltin := priorities[gv.String()]; jsonmap.AsMap(v)["served"] == true && !isBuiltin {
			byName[gv.Version+"."+gv.Group] = apiService(gv, true)
		}
	}
	return byName
}

package apiserver

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/util/feature"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/run/runtimeconfig"
)

// A bare server is a kube-apiserver without the rest of a cluster, as envtest starts it. Tests assert on
// details of such a server that scenarios do without for speed, such as the warnings about unknown fields.

// A bareConfig holds what the flags of a bare server say.
type bareConfig struct {
	controllers   bool            // fakes of kube-controller-manager run
	plugins       map[string]bool // the admission plugins that a flag enables or disables
	serviceRanges []string        // the primary range comes first
	audiences     []any           // of the tokens that the server accepts
	anonymous     bool
	rbac          bool
	etcdLimit     int    // etcd's --max-request-bytes
	sizeBuffer    []byte // reused to measure each written object
	apis          runtimeconfig.APISelection
}

const ownerReferencesPlugin = "OwnerReferencesPermissionEnforcement"

// optionalPlugins are the admission plugins that a flag can enable and disable.
var optionalPlugins = []string{
	"DefaultIngressClass", "DefaultStorageClass", "DefaultTolerationSeconds", "LimitRanger", "MutatingAdmissionPolicy",
	"MutatingAdmissionWebhook", "NamespaceLifecycle", ownerReferencesPlugin, "PersistentVolumeClaimResize", "PodSecurity",
	"PodTopologyLabels", "Priority", "ResourceQuota", "RuntimeClass", "ServiceAccount", "StorageObjectInUseProtection",
	"TaintNodesByCondition", "ValidatingAdmissionPolicy", "ValidatingAdmissionWebhook",
}

// NewBare returns a server that behaves like a kube-apiserver with the given flags and no other component.
// The names of the flags have no leading dashes. ignored has the flags, or the parts of their values, that
// the server does not honour, each as "--name=value". A flag of etcd has the prefix "etcd.".
//
// Options.Cluster means that fakes of Kubernetes' controllers run. The flags replace Options.RBAC and
// Options.ServiceAccounts, and the server always offers protobuf.
func NewBare(o Options, flags map[string]string) (s *Server, ignored []string) {
	c, ignored := newBareConfig(flags, o.Cluster)
	o.Cluster = true
	o.Protobuf = true
	s = New(o)
	s.activate(c)
	s.initialCatalog = s.catalog
	s.protectStorage = !c.controllers
	s.Observe(s.syncDerivedObjects)
	return s, ignored
}

func newBareConfig(flags map[string]string, hasControllers bool) (c *bareConfig, ignored []string) {
	c = &bareConfig{controllers: hasControllers, plugins: map[string]bool{}, serviceRanges: []string{"10.0.0.0/24"}, anonymous: true, etcdLimit: defaultEtcdLimit}
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		if rest := c.setFlag(name, flags[name]); len(rest) > 0 {
			ignored = append(ignored, "--"+name+"="+strings.Join(rest, ","))
		}
	}
	c.audiences = listOf(splitList(cmp.Or(flags["api-audiences"], flags["service-account-issuer"], defaultAudience)))
	return c, ignored
}

// SetAggregator passes each authorized request of a bare server to aggregate, as kube-apiserver passes it to its
// aggregation layer. The function "local" serves the request as the server would without that layer.
func (s *Server) SetAggregator(aggregate func(r *engine.Request, sender user.Info, local func() *engine.Response) *engine.Response) {
	s.aggregate = aggregate
}

// setFlag applies a flag, and returns the parts of its value that have no effect.
func (c *bareConfig) setFlag(name, value string) (ignored []string) {
	list := splitList(value)
	switch name {
	case "api-audiences", "service-account-issuer": // NewBare reads the two together
	case "anonymous-auth":
		allow, err := strconv.ParseBool(cmp.Or(value, "true"))
		if err != nil {
			return list
		}
		c.anonymous = allow
	case "authorization-mode":
		c.rbac = len(list) > 0 && !slices.Contains(list, "AlwaysAllow")
		return slices.DeleteFunc(list, func(mode string) bool { return mode == "RBAC" || mode == "AlwaysAllow" })
	case "disable-admission-plugins": // a plugin that is not simulated is disabled already
		for _, plugin := range list {
			c.plugins[plugin] = false
		}
	case "enable-admission-plugins":
		for _, plugin := range list {
			c.plugins[plugin] = true
		}
		return slices.DeleteFunc(list, func(plugin string) bool { return slices.Contains(optionalPlugins, plugin) })
	case "etcd.max-request-bytes":
		limit, err := strconv.ParseInt(value, 0, 0)
		if err != nil {
			return list
		}
		c.etcdLimit = int(limit)
	case "runtime-config":
		apis, err := runtimeconfig.Parse(value)
		if err != nil {
			return list
		}
		c.apis = apis
	case "service-cluster-ip-range":
		if !validServiceRanges(list) {
			return list
		}
		c.serviceRanges = list
	default:
		return []string{value}
	}
	return nil
}

func splitList(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' })
}

// validServiceRanges reports whether there is one range, or one of each IP family. It rewrites the ranges
// in canonical form, which a ServiceCIDR requires.
func validServiceRanges(ranges []string) bool {
	families := map[bool]bool{}
	for i, r := range ranges {
		p, err := netip.ParsePrefix(r)
		if err != nil || p.Addr().Is4In6() || p.Addr().BitLen()-p.Bits() < 3 || families[p.Addr().Is4()] {
			return false
		}
		ranges[i], families[p.Addr().Is4()] = p.Masked().String(), true
	}
	return len(ranges) > 0
}

// disabled reports whether a flag or a feature gate disables an admission plugin.
func (s *Server) disabled(plugin string) bool {
	if s.bare == nil {
		return false
	}
	if plugin == "MutatingAdmissionPolicy" && !feature.DefaultFeatureGate.Enabled(features.MutatingAdmissionPolicy) {
		return true // --runtime-config can enable the kind without the gate
	}
	enabled, named := s.bare.plugins[plugin]
	return named && !enabled
}

// lacksControllers reports whether the work of kube-controller-manager must stay undone.
func (s *Server) lacksControllers() bool { return s.bare != nil && !s.bare.controllers }

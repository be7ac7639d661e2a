// Package serverflags reads the flags of a bare server: a kube-apiserver without the rest of a cluster, as envtest
// starts it.
package serverflags

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/util/feature"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/etcdlimit"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
)

// BareFlags holds what the flags of a bare server say. It is nil for any other server, and its exported
// methods then return that server's behaviour.
type BareFlags struct {
	Controllers   bool            // fakes of kube-controller-manager run
	plugins       map[string]bool // the admission plugins that a flag enables or disables
	ServiceRanges []string        // the primary range comes first
	audiences     []any           // of the tokens that the server accepts
	Anonymous     bool
	RBAC          bool
	Etcd          etcdlimit.SizeLimit
	APIs          runtimeconfig.APISelection
}

const ownerReferencesPlugin = "OwnerReferencesPermissionEnforcement"

// optionalPlugins are the admission plugins that a flag can enable and disable.
var optionalPlugins = []string{
	"DefaultIngressClass", "DefaultStorageClass", "DefaultTolerationSeconds", "LimitRanger", "MutatingAdmissionPolicy",
	"MutatingAdmissionWebhook", "NamespaceLifecycle", ownerReferencesPlugin, "PersistentVolumeClaimResize", "PodSecurity",
	"PodTopologyLabels", "Priority", "ResourceQuota", "RuntimeClass", "ServiceAccount", "StorageObjectInUseProtection",
	"TaintNodesByCondition", "ValidatingAdmissionPolicy", "ValidatingAdmissionWebhook",
}

// Parse reads the flags of a bare server, whose names have no leading dashes. ignored has the flags, or the parts of their
// values, that the server does not honour.
func Parse(flags map[string]string, hasControllers bool) (c *BareFlags, ignored []string) {
	c = &BareFlags{Controllers: hasControllers, plugins: map[string]bool{}, ServiceRanges: []string{"10.0.0.0/24"}, Anonymous: true, Etcd: etcdlimit.SizeLimit{MaxRequestBytes: etcdlimit.DefaultMaxRequestBytes}}
	for _, name := range slices.Sorted(maps.Keys(flags)) {
		if rest := c.setFlag(name, flags[name]); len(rest) > 0 {
			ignored = append(ignored, "--"+name+"="+strings.Join(rest, ","))
		}
	}
	c.audiences = jsonmap.ListOf(splitList(cmp.Or(flags["api-audiences"], flags["service-account-issuer"], defaultAudience)))
	return c, ignored
}

// setFlag applies a flag, and returns the parts of its value that have no effect.
func (c *BareFlags) setFlag(name, value string) (ignored []string) {
	list := splitList(value)
	switch name {
	case "api-audiences", "service-account-issuer": // Parse reads the two together
	case "anonymous-auth":
		allow, err := strconv.ParseBool(cmp.Or(value, "true"))
		if err != nil {
			return list
		}
		c.Anonymous = allow
	case "authorization-mode":
		c.RBAC = len(list) > 0 && !slices.Contains(list, "AlwaysAllow")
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
		c.Etcd.MaxRequestBytes = int(limit)
	case "runtime-config":
		apis, err := runtimeconfig.Parse(value)
		if err != nil {
			return list
		}
		c.APIs = apis
	case "service-cluster-ip-range":
		if !validServiceRanges(list) {
			return list
		}
		c.ServiceRanges = list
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

// Disabled reports whether a flag or a feature gate disables an admission plugin.
func (c *BareFlags) Disabled(plugin string) bool {
	if c == nil {
		return false
	}
	if plugin == "MutatingAdmissionPolicy" && !feature.DefaultFeatureGate.Enabled(features.MutatingAdmissionPolicy) {
		return true // --runtime-config can enable the kind without the gate
	}
	enabled, named := c.plugins[plugin]
	return named && !enabled
}

// LacksControllers reports whether the work of kube-controller-manager must stay undone.
func (c *BareFlags) LacksControllers() bool { return c != nil && !c.Controllers }

// AudiencesOrDefault returns the audiences of the tokens that are meant for the server itself.
func (c *BareFlags) AudiencesOrDefault() []any {
	if c != nil {
		return c.audiences
	}
	return []any{defaultAudience}
}

// ChecksOwnerReferences reports whether the plugin OwnerReferencesPermissionEnforcement is enabled.
func (c *BareFlags) ChecksOwnerReferences() bool {
	return c != nil && c.plugins[ownerReferencesPlugin]
}

const defaultAudience = "https://kubernetes.default.svc"

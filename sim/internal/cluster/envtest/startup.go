package envtest

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/component-base/featuregate"
	netutils "k8s.io/utils/net"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
)

// CheckStart returns an error if no kube-apiserver of knownReleases would start with the flags args. files holds the
// readable files that the flags name, by path.
func CheckStart(args []string, files map[string][]byte) error {
	f, err := parseKnownFlags(args)
	if err == nil {
		err = cmp.Or(f.checkChoices(), f.checkCombinations(), f.checkAuthorization(), f.checkGates(), f.checkRuntimeConfig(), f.checkRanges(), f.checkFiles(files))
	}
	if err != nil {
		return fmt.Errorf("kube-apiserver %s would not start, so correct the flags of the Environment: %w", knownReleases, err)
	}
	return nil
}

// knownFlags holds the values of each flag that is given, in order.
type knownFlags map[string][]string

// parseKnownFlags refuses an unknown flag and a value of the wrong type.
func parseKnownFlags(args []string) (knownFlags, error) {
	set := pflag.NewFlagSet("kube-apiserver", pflag.ContinueOnError)
	set.SetOutput(io.Discard)
	set.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(strings.ReplaceAll(name, "_", "-"))
	})
	set.UintP("v", "v", 0, "")
	declare(set.IP, addressFlags)
	declare(set.Bool, boolFlags)
	declare(set.Duration, durationFlags)
	declare(set.Float64, floatFlags)
	declare(set.Int64, integerFlags)
	declare(set.String, textFlags)
	f := knownFlags{}
	err := set.ParseAll(args, func(flag *pflag.Flag, value string) error {
		f[flag.Name] = append(f[flag.Name], value)
		return set.Set(flag.Name, value)
	})
	if err == nil && strings.Join(set.Args(), "") != "" {
		err = fmt.Errorf("expected only flags, found %q", set.Args())
	}
	return f, err
}

func declare[T any](add func(name string, value T, usage string) *T, names []string) {
	var zero T
	for _, name := range names {
		add(name, zero, "")
	}
}

// value returns the value of a flag that is no list.
func (f knownFlags) value(name string) string {
	if len(f[name]) == 0 {
		return ""
	}
	return f[name][len(f[name])-1]
}

// list returns the comma-separated elements of all values of a flag.
func (f knownFlags) list(name string) []string {
	return strings.FieldsFunc(strings.Join(f[name], ","), func(r rune) bool { return r == ',' })
}

// choices holds the values of the flags that accept only a few.
var choices = map[string][]string{
	"admission-control":         admissionPlugins,
	"authorization-mode":        {"ABAC", "AlwaysAllow", "AlwaysDeny", "Node", "RBAC", "Webhook"},
	"disable-admission-plugins": admissionPlugins,
	"enable-admission-plugins":  admissionPlugins,
	"endpoint-reconciler-type":  {"lease", "master-count", "none"},
	"logging-format":            {"json", "text"},
	"storage-backend":           {"etcd3"},
	"tls-min-version":           {"VersionTLS10", "VersionTLS11", "VersionTLS12", "VersionTLS13"},
}

// auditChoices are like choices, and are checked only if there is an audit log.
var auditChoices = map[string][]string{
	"audit-log-format": {"json", "legacy"},
	"audit-log-mode":   {"batch", "blocking", "blocking-strict"},
}

func (f knownFlags) checkChoices() error {
	all := maps.Clone(choices)
	if f.value("audit-log-path") != "" {
		maps.Copy(all, auditChoices)
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		for _, value := range f.list(name) {
			if !slices.Contains(all[name], value) {
				return fmt.Errorf("--%s: %q is unknown: expected one of %s", name, value, strings.Join(all[name], ", "))
			}
		}
	}
	return nil
}

// exclusiveFlags are the pairs of flags that contradict each other.
var exclusiveFlags = [][2]string{
	{"admission-control", "disable-admission-plugins"},
	{"admission-control", "enable-admission-plugins"},
	{"authentication-config", "oidc-issuer-url"},
	{"authorization-config", "authorization-mode"},
	{"service-account-signing-endpoint", "service-account-signing-key-file"},
}

// pairedFlags are the pairs of flags that need each other.
var pairedFlags = [][2]string{
	{"oidc-issuer-url", "oidc-client-id"},
	{"tls-cert-file", "tls-private-key-file"},
}

func (f knownFlags) checkCombinations() error {
	for _, pair := range exclusiveFlags {
		if f.value(pair[0]) != "" && f.value(pair[1]) != "" {
			return fmt.Errorf("expected at most one of --%s and --%s, found both", pair[0], pair[1])
		}
	}
	for _, pair := range pairedFlags {
		if (f.value(pair[0]) == "") != (f.value(pair[1]) == "") {
			return fmt.Errorf("expected both --%s and --%s, found only one", pair[0], pair[1])
		}
	}
	for _, plugin := range f.list("enable-admission-plugins") {
		if slices.Contains(f.list("disable-admission-plugins"), plugin) {
			return fmt.Errorf("%s is in both --enable-admission-plugins and --disable-admission-plugins", plugin)
		}
		needsConfiguration := plugin == "EventRateLimit" || plugin == "ImagePolicyWebhook"
		if needsConfiguration && f.value("admission-control-config-file") == "" {
			return fmt.Errorf("the admission plugin %s needs --admission-control-config-file", plugin)
		}
	}
	return nil
}

func (f knownFlags) checkAuthorization() error {
	modes := f.list("authorization-mode")
	for i, mode := range modes {
		if slices.Contains(modes[:i], mode) {
			return fmt.Errorf("--authorization-mode has %s more than once", mode)
		}
	}
	for _, pair := range [][2]string{{"ABAC", "authorization-policy-file"}, {"Webhook", "authorization-webhook-config-file"}} {
		if slices.Contains(modes, pair[0]) != (f.value(pair[1]) != "") {
			return fmt.Errorf("expected both --authorization-mode=%s and --%s, found only one", pair[0], pair[1])
		}
	}
	return nil
}

func (f knownFlags) checkGates() error {
	for _, setting := range f.list("feature-gates") {
		name, value := splitGate(setting)
		if !isKnownGate(name) {
			return fmt.Errorf("--feature-gates: unrecognized feature gate: %s", name)
		}
		if _, err := strconv.ParseBool(value); err != nil {
			return fmt.Errorf("--feature-gates: expected true or false for %s, found %q", name, value)
		}
	}
	return nil
}

// splitGate takes an element of --feature-gates.
func splitGate(setting string) (name, value string) {
	name, value, _ = strings.Cut(setting, "=")
	if component, gate, found := strings.Cut(strings.TrimSpace(name), ":"); found && (component == "kube" || component == "") {
		name = gate
	}
	return strings.TrimSpace(name), strings.TrimSpace(value)
}

// CheckLockedGates returns an error if the flags args, which have passed CheckStart, change a gate that kube-apiserver 1.minor
// has locked.
func CheckLockedGates(args []string, minor int) error {
	f, _ := parseKnownFlags(args) // CheckStart reports the error
	for _, setting := range f.list("feature-gates") {
		name, value := splitGate(setting)
		isEnabled, _ := strconv.ParseBool(value) // likewise
		if isLockedTo(name, !isEnabled, minor) {
			return fmt.Errorf("kube-apiserver 1.%d would not start, so correct the flags of the Environment: --feature-gates: %s is locked to %v",
				minor, name, !isEnabled)
		}
	}
	return nil
}

func isLockedTo(gate string, value bool, minor int) bool {
	for since, settings := range unlinkedLocks {
		if since <= minor && slices.Contains(strings.Fields(settings), gate+"="+strconv.FormatBool(value)) {
			return true
		}
	}
	var current featuregate.FeatureSpec
	for _, spec := range feature.DefaultMutableFeatureGate.GetAllVersioned()[featuregate.Feature(gate)] { // the oldest first
		if version.MajorMinor(1, uint(minor)).AtLeast(spec.Version) {
			current = spec
		}
	}
	return current.LockToDefault && current.Default == value
}

func isKnownGate(name string) bool {
	for known := range feature.DefaultMutableFeatureGate.GetAllVersioned() {
		if string(known) == name {
			return true
		}
	}
	return slices.Contains(unlinkedGates, name)
}

// otherGroups are the first elements of the keys of --runtime-config that kube-apiserver knows and client-go does not.
var otherGroups = strings.Fields(`api v1 admission.k8s.io apidiscovery.k8s.io apiextensions.k8s.io apiregistration.k8s.io imagepolicy.k8s.io`)

// builtinScheme is not client-go's own scheme, to which other packages add their groups.
var builtinScheme = sync.OnceValue(func() *runtime.Scheme {
	builtin := runtime.NewScheme()
	utilruntime.Must(scheme.AddToScheme(builtin))
	return builtin
})

// checkAPI refuses a key of --runtime-config that names no built-in group, or a stable version that its group has never had. An
// unknown alpha or beta version may be that of an older release.
func checkAPI(builtin *runtime.Scheme, key string) error {
	group, rest, _ := strings.Cut(key, "/")
	name, _, _ := strings.Cut(rest, "/")
	if slices.Contains(otherGroups, group) {
		return nil
	}
	if !builtin.IsGroupRegistered(group) {
		return fmt.Errorf("expected an API group that is built into Kubernetes, found %q: a CRD needs no flag", group)
	}
	isPrerelease := strings.Contains(name, "alpha") || strings.Contains(name, "beta")
	if name != "" && !isPrerelease && !builtin.IsVersionRegistered(schema.GroupVersion{Group: group, Version: name}) {
		return fmt.Errorf("expected a version that the group %q has, found %s", group, name)
	}
	return nil
}

func (f knownFlags) checkRuntimeConfig() error {
	settings := f.list("runtime-config")
	if slices.Equal(settings, []string{"api/all=false"}) {
		return errors.New("--runtime-config disables every API")
	}
	for _, setting := range settings {
		key, _, _ := strings.Cut(setting, "=")
		if err := checkAPI(builtinScheme(), strings.TrimSpace(key)); err != nil {
			return fmt.Errorf("--runtime-config: %w", err)
		}
	}
	if _, err := runtimeconfig.Parse(strings.Join(settings, ",")); err != nil {
		return fmt.Errorf("--runtime-config: %w", err)
	}
	return nil
}

func (f knownFlags) checkRanges() error {
	if _, err := utilnet.ParsePortRange(f.value("service-node-port-range")); err != nil {
		return fmt.Errorf("--service-node-port-range: %w", err)
	}
	value := f.value("service-cluster-ip-range")
	if value == "" {
		return nil
	}
	const fewestAddresses = 8
	ranges, err := netutils.ParseCIDRs(strings.Split(value, ","))
	switch {
	case err != nil:
		return fmt.Errorf("--service-cluster-ip-range: %w", err)
	case len(ranges) > 2 || len(ranges) == 2 && netutils.IsIPv6CIDR(ranges[0]) == netutils.IsIPv6CIDR(ranges[1]):
		return fmt.Errorf("--service-cluster-ip-range: expected at most one range of each IP family, found %s", value)
	case netutils.RangeSize(ranges[0]) < fewestAddresses:
		return fmt.Errorf("--service-cluster-ip-range: expected at least %d addresses, found %s", fewestAddresses, value)
	}
	return nil
}

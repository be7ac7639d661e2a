package envtest

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apiserver/pkg/util/feature"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

// NewServer returns a server that behaves like envtest's kube-apiserver with the flags args. ignored has
// the flags that could change its behaviour and that it does not honour, each as "--name=value". Of a list,
// the value has only the elements that are ignored. NewInstance also names the kinds that --runtime-config cannot enable.
//
// o.Cluster means that fakes of Kubernetes' controllers run. A request is anonymous unless it has a bearer
// token, or the subject of a client certificate in the headers X-Remote-User and X-Remote-Group.
func NewServer(args []string, o apiserver.Options) (s *apiserver.Server, ignored []string) {
	return apiserver.NewBare(o, effectiveFlags(args))
}

// effectiveFlags returns the flags that could change what a test sees.
func effectiveFlags(args []string) flags {
	f := parseFlags(args)
	f["feature-gates"] = strings.Join(slices.DeleteFunc(strings.Split(f["feature-gates"], ","), isDefaultGate), ",")
	if f["audit-policy-file"] == "" { // without a policy, a real server records no events either
		delete(f, "audit-log-path")
		delete(f, "audit-webhook-config-file")
	}
	maps.DeleteFunc(f, isHarmless)
	return f
}

// WithEtcdFlags returns the flags for NewServer, given those of kube-apiserver and those of its etcd.
func WithEtcdFlags(args, etcdArgs []string) []string {
	limit := parseFlags(etcdArgs).last("max-request-bytes")
	if limit == "" {
		return args
	}
	return append(slices.Clone(args), "--etcd.max-request-bytes="+limit)
}

// harmlessFlags concern only how a real server listens, stores, logs and sheds load. A name that ends in a dash is a prefix.
var harmlessFlags = []string{
	"advertise-address", "alsologtostderr", "audit-", "bind-address", "cert-dir", "client-ca-file", "contention-profiling", "etcd-",
	"insecure-", "log-", "logging-format", "logtostderr", "max-mutating-requests-inflight", "max-requests-inflight", "profiling", "secure-port", "service-account-key-file",
	"service-account-signing-key-file", "shutdown-", "stderrthreshold", "tls-", "v", "vmodule",
}

// isHarmless reports whether a test cannot tell that the simulation ignores a flag.
func isHarmless(name, value string) bool {
	switch name {
	case "allow-privileged":
		return value == "" || strings.HasSuffix(value, "true") // the last of several values counts
	case "enable-priority-and-fairness":
		return value == "false"
	case "audit-log-path", "audit-webhook-config-file", "feature-gates":
		return value == ""
	}
	return slices.ContainsFunc(harmlessFlags, func(harmless string) bool {
		return name == harmless || strings.HasSuffix(harmless, "-") && strings.HasPrefix(name, harmless)
	})
}

// isDefaultGate reports whether an element of --feature-gates, such as "WatchList=true", changes nothing.
func isDefaultGate(setting string) bool {
	if strings.TrimSpace(setting) == "" {
		return true
	}
	name, value, _ := strings.Cut(setting, "=")
	name = strings.TrimPrefix(strings.TrimSpace(name), "kube:")
	enabled, err := strconv.ParseBool(strings.TrimSpace(value))
	for known, gate := range feature.DefaultMutableFeatureGate.GetAll() {
		if string(known) == name {
			return err == nil && enabled == gate.Default
		}
	}
	return false
}

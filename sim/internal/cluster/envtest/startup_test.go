package envtest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
)

func TestCheckStart(t *testing.T) {
	files := map[string][]byte{
		"policy": []byte("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]"),
		"other":  []byte("kind: Other"),
	}
	const accepted = "<nil>"
	for _, c := range [][2]string{
		{"-v 5 --profiling --audit_log_maxage=1 --cloud-provider= --enable-admission-plugins=PersistentVolumeLabel", accepted},
		{"--feature-gates=ValidatingAdmissionPolicy=true,AllAlpha=false,WatchListClient=true,ContextualLogging=true", accepted},
		{"--feature-gates=kube:WatchList=false --runtime-config=api/all=true,resource.k8s.io/v1alpha2", accepted},
		{"--audit-policy-file=missing --audit-policy-file=policy --service-cluster-ip-range=fd00::/108,10.0.0.0/16", accepted},
		{"--no-such-flag=1", "unknown flag: --no-such-flag"},
		{"--event-ttl=1", "must be a duration"},
		{"--profiling false", "expected only flags"},
		{"--enable-admission-plugins=ServiceAccount", "ServiceAccount is in both"},
		{"--enable-admission-plugins=EventRateLimit", "needs --admission-control-config-file"},
		{"--disable-admission-plugins=Priority,Other", `"Other" is unknown`},
		{"--admission-control=Priority", "at most one of"},
		{"--oidc-client-id=a", "found only one"},
		{"--authorization-mode=RBAC", "more than once"},
		{"--authorization-mode=Webhook", "--authorization-webhook-config-file"},
		{"--feature-gates=Other=true", "unrecognized feature gate: Other"},
		{"--feature-gates=WatchList", "expected true or false"},
		{"--runtime-config=api/beta", "expected true or false"},
		{"--runtime-config=batch/v1/Jobs=false", "in lower case"},
		{"--runtime-config=a.example/v1=true", "expected an API group"},
		{"--runtime-config=gateway.networking.k8s.io/v1=true", "expected an API group"},
		{"--runtime-config=batch/v2=true", "expected a version"},
		{"--runtime-config=autoscaling/v2=true,api/v1=true,v1=true,/v1/pods=true,apiextensions.k8s.io/v1=true", accepted},
		{"--service-cluster-ip-range=x", "invalid CIDR"},
		{"--service-cluster-ip-range=10.0.0.0/30", "at least 8"},
		{"--service-cluster-ip-range=10.0.0.0/24,10.1.0.0/24", "each IP family"},
		{"--audit-log-path=- --audit-log-format=xml", `"xml" is unknown`},
		{"--audit-policy-file=missing", "expected a readable file at missing"},
		{"--audit-policy-file=other", "--audit-policy-file=other: "},
		{"--admission-control-config-file=other", "expected the kind AdmissionConfiguration"},
		{"--token-auth-file=other", "found 1 columns"},
		{"--client-ca-file=other", "certificates"},
	} {
		args := strings.Fields("--authorization-mode=RBAC --disable-admission-plugins=ServiceAccount " + c[0])
		expect(t, fmt.Sprint(c[0], " gives ", CheckStart(args, files)), c[1])
	}
}

func TestALockedGateKeepsTheServerFromStarting(t *testing.T) {
	check := func(setting string, minor int) string {
		return fmt.Sprint(CheckLockedGates([]string{"--feature-gates=" + setting}, minor))
	}
	expect(t, check("SidecarContainers=false", 34), "SidecarContainers is locked to true")
	expect(t, check("kube:DynamicResourceAllocation=false", 37), "is locked to true")
	expect(t, check("DynamicResourceAllocation=false", 33), "<nil>")
	expect(t, check("SidecarContainers=true", 34), "<nil>")
	expect(t, check("SidecarContainers=false", 32), "<nil>")
}

// A newer Kubernetes may add flags and plugins, and remove feature gates: update startup_names.go with it.
func TestKnownReleasesEndWithSimulatedOne(t *testing.T) {
	_, last, _ := strings.Cut(knownReleases, " to ")
	expect(t, apiserver.Version, "v"+last+".")
}

func TestServerReportsAuditLog(t *testing.T) {
	_, ignored := NewServer(strings.Fields("--audit-policy-file=p --audit-log-path=log --audit-log-maxage=1"), apiserver.Options{})
	expect(t, fmt.Sprint(ignored), "[--audit-log-path=log]")
}

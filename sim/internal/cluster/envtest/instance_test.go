package envtest

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/runtimeconfig"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// instanceOf starts the server of a suite that asks for Kubernetes 1.minor. The test stays in that server's release.
func instanceOf(t *testing.T, minor int, flags string) *ServerInstance {
	release, args := emulation.ForServer(kubeversion.Nearest(minor), strings.Fields(flags))
	t.Cleanup(release.Enter(t.Context()))
	api, _ := NewServer(args, apiserver.Options{})
	return NewInstance(api, InstanceConfig{Args: args, AskedMinor: minor})
}

func (i *ServerInstance) get(path string) (int, ServingGap) {
	r := &engine.Request{Method: http.MethodGet, Path: path, Header: map[string]string{"X-Remote-User": "admin", "X-Remote-Group": "system:masters"}}
	response, gap := i.Complete(r, i.api.Serve(r))
	return response.Status, gap
}

func TestRuntimeConfigSelectsAPIs(t *testing.T) {
	const (
		jobs     = "/apis/batch/v1/jobs"
		cronJobs = "/apis/batch/v1/cronjobs"
		pods     = "/api/v1/pods"
		beta     = "/apis/resource.k8s.io/v1beta2/deviceclasses"
		alpha    = "/apis/resource.k8s.io/v1alpha3/devicetaintrules"
	)
	for value, want := range map[string][]string{
		"":                               {jobs, cronJobs, pods},
		"api/all=true":                   {jobs, cronJobs, pods, beta, alpha},
		"api/beta=true":                  {jobs, cronJobs, pods, beta},
		"api/alpha=true":                 {jobs, cronJobs, pods, alpha},
		"api/beta=false,api/all=true":    {jobs, cronJobs, pods, alpha},
		"api/v1=true,api/all=false":      {pods},
		"api/ga=false,batch/v1":          {jobs, cronJobs},
		"batch/v1=true,batch/v1=false":   {pods},
		"batch/v1/jobs=0,api/legacy=off": {cronJobs, pods},
		"batch/v1/jobs=true,batch/v1=false,resource.k8s.io/v1beta2/deviceclasses=true": {jobs, pods, beta},
	} {
		t.Run(value, func(t *testing.T) {
			i := instanceOf(t, 34, "--runtime-config="+value)
			served := slices.DeleteFunc([]string{jobs, cronJobs, pods, beta, alpha}, func(path string) bool {
				status, _ := i.get(path)
				return status != http.StatusOK
			})
			if !slices.Equal(served, want) {
				t.Errorf("expected %q, found %q", want, served)
			}
		})
	}
}

func TestEachEnabledKindIsServedOrNamed(t *testing.T) {
	all, _ := runtimeconfig.Parse("api/all=true")
	for minor := 33; minor <= 37; minor++ {
		i := instanceOf(t, minor, "--runtime-config=api/all=true --feature-gates=ClusterTrustBundle=true,PodCertificateRequest=true,StorageVersionMigrator=true")
		kinds := all.Prereleases(minor)
		if len(kinds) == 0 {
			t.Errorf("1.%d has no alpha or beta kinds", minor)
		}
		for _, k := range kinds {
			status, gap := i.get("/apis/" + k.Key())
			isNamed := strings.Contains(strings.Join(i.Ignored, ""), k.Key())
			if isNamed == (status == http.StatusOK) || isNamed != (gap.Unserved != nil) {
				t.Errorf("1.%d: %s has the status %d and the gap %v, and the server ignores %q", minor, k.Key(), status, gap, i.Ignored)
			}
		}
	}
}

func TestInstanceNamesAnUnknownVersion(t *testing.T) {
	i := instanceOf(t, 35, "--runtime-config=scheduling.k8s.io/v1alpha1=true,resource.k8s.io/v1beta2=true,batch/v1beta1=false")
	if want := []string{"--runtime-config=scheduling.k8s.io/v1alpha1"}; !slices.Equal(i.Ignored, want) {
		t.Errorf("expected %q, found %q", want, i.Ignored)
	}
}

func TestInstanceSaysWhatAResponseLacks(t *testing.T) {
	i := instanceOf(t, 33, "--runtime-config=admissionregistration.k8s.io/v1beta1/validatingadmissionpolicies")
	for path, want := range map[string]ServingGap{
		"/":                         {},
		"/healthz":                  {},
		inDefault + "pods/absent":   {},
		"/debug/pprof/?debug=1":     {Unserved: []string{"GET /debug/pprof/"}},
		"/metrics":                  {Unserved: []string{"most metrics of /metrics"}},
		"/readyz?verbose":           {Unserved: []string{"the details of /readyz?verbose"}},
		"/apis/a.example/v1":        {Absent: schema.GroupVersionResource{Group: "a.example", Version: "v1"}},
		"/apis/a.example/v1/toys/a": {Absent: schema.GroupVersionResource{Group: "a.example", Version: "v1", Resource: "toys"}},
		"/apis/admissionregistration.k8s.io/v1beta1": {Unserved: []string{"ValidatingAdmissionPolicy (admissionregistration.k8s.io/v1beta1)"}},
	} {
		_, got := i.get(path)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", path, diff)
		}
	}
}

func TestBetaPolicyNeedsItsGate(t *testing.T) {
	const policies = "/apis/admissionregistration.k8s.io/v1beta1/mutatingadmissionpolic"
	for gate, isApplied := range map[string]bool{"false": false, "true": true} {
		s := instanceOf(t, 34, "--runtime-config=api/beta=true --feature-gates=MutatingAdmissionPolicy="+gate).api
		expect(t, send(s, "POST", policies+"ies", `{metadata: {name: p}, spec: {reinvocationPolicy: Never,
			matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]},
			mutations: [{patchType: JSONPatch, jsonPatch: {expression: '[JSONPatch{op: "add", path: "/data/a", value: "mutated"}]'}}]}}`), "code 201")
		expect(t, send(s, "POST", policies+"ybindings", `{metadata: {name: b}, spec: {policyName: p}}`), "code 201")
		expect(t, send(s, "GET", "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies", ""), "code 404")
		if got := send(s, "POST", inDefault+"configmaps", `{metadata: {name: a}, data: {a: b}}`); strings.Contains(got, "mutated") != isApplied {
			t.Errorf("with the gate %s, found %s", gate, got)
		}
	}
}

func TestLaterInstanceHasItsOwnAuthorization(t *testing.T) {
	first := instanceOf(t, 37, "--authorization-mode=AlwaysAllow")
	s := first.api
	asUser := func(path string) string {
		return send(s, "GET", path, "", "X-Remote-User", "alice", "X-Remote-Group", "")
	}
	expect(t, asUser("/apis/rbac.authorization.k8s.io/v1/clusterroles/view"), "code 404")
	second := NewInstance(s, InstanceConfig{Args: []string{"--authorization-mode=RBAC", "--service-cluster-ip-range=10.1.0.0/16"}})
	expect(t, strings.Join(second.Ignored, " "), "--service-cluster-ip-range=10.1.0.0/16")
	second.Activate()
	expect(t, asUser("/apis"), "code 200")
	expect(t, asUser(inDefault+"pods"), "code 403")
	first.Activate()
	expect(t, asUser(inDefault+"pods"), "code 200")
}

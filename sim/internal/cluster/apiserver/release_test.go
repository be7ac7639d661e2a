package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"k8s.io/apiserver/pkg/util/compatibility"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kubeversion"
)

// releaseProbes are requests whose responses contain a text from one minor version on. Each passes through another cache.
var releaseProbes = []struct {
	since                    int
	method, path, body, text string
}{
	{36, "POST", "/api/v1/namespaces/default/services", `{"metadata":{"name":"1st"},"spec":{"ports":[{"port":80}]}}`, `"uid"`},
	{35, "POST", "/api/v1/namespaces/default/pods", `{"metadata":{"name":"p"},"spec":{"hostnameOverride":"h"}}`, `"hostnameOverride"`},
	{36, "GET", "/apis/admissionregistration.k8s.io/v1", "", "mutatingadmissionpolicies"},
	{37, "GET", "/apis/apiregistration.k8s.io/v1/apiservices", "", "storagemigration"},
	{37, "GET", "/apis/rbac.authorization.k8s.io/v1/clusterroles", "", "system:cluster-trust-bundle-discovery"},
	{35, "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", `{"metadata":{"name":"lists.example.com"},"spec":{"group":"example.com",
		"scope":"Cluster","names":{"kind":"Sorted","plural":"lists"},"versions":[{"name":"v1","served":true,"storage":true,
		"schema":{"openAPIV3Schema":{"type":"object","x-kubernetes-validations":[{"rule":"[2, 1].sort()[0] == 1"}]}}}]}}`, `"uid"`},
	{35, "POST", "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies", `{"metadata":{"name":"p"},"spec":{"matchConstraints":
		{"resourceRules":[{"apiGroups":["a"],"apiVersions":["v1"],"operations":["CREATE"],"resources":["b"]}]},
		"validations":[{"expression":"[2, 1].sort()[0] == 1"}]}}`, `"uid"`},
}

// probeRelease checks that a new server behaves like Kubernetes 1.minor, and returns its responses.
func probeRelease(t *testing.T, minor int) (responses []string) {
	s := New(Options{Seed: 1, Cluster: true})
	if got := string(do(s, "GET", "/version", "").Body); !strings.Contains(got, fmt.Sprintf(`"v1.%d.`, minor)) {
		t.Errorf("1.%d: /version is %s", minor, got)
	}
	for _, p := range releaseProbes {
		got := string(do(s, p.method, p.path, p.body).Body)
		if strings.Contains(got, p.text) != (minor >= p.since) {
			t.Errorf("1.%d: %s %s: want %s exactly from 1.%d on, got %.500s", minor, p.method, p.path, p.text, p.since, got)
		}
		responses = append(responses, got)
	}
	return responses
}

func TestReleasesShareAProcess(t *testing.T) {
	minors := []int{37, 34, 36, 35}
	alone := map[int][]string{}
	for _, minor := range minors {
		leave := emulation.Release{Version: kubeversion.Nearest(minor)}.Enter(t.Context())
		alone[minor] = probeRelease(t, minor)
		leave()
	}
	synctest.Test(t, func(t *testing.T) {
		var running sync.WaitGroup
		for _, minor := range minors {
			leave := emulation.Release{Version: kubeversion.Nearest(minor)}.Enter(t.Context())
			defer leave()
			running.Go(func() { // inherits the release
				if !slices.Equal(probeRelease(t, minor), alone[minor]) {
					t.Errorf("1.%d: the responses differ while other releases run", minor)
				}
			})
		}
		running.Wait()
	})
}

func TestReleaseTakesFlags(t *testing.T) {
	release, remaining := emulation.ForServer(kubeversion.Nearest(34), []string{
		"--v=1", "--emulated-version=1.34", "--emulated-version=1.33", "--feature-gates=ImageVolume=false",
		"--feature-gates=RelaxedServiceNameValidation=true,WatchList=false,Unknown=true",
	})
	if want := []string{"--v=1", "--emulated-version=1.33", "--feature-gates=WatchList=false,Unknown=true"}; !slices.Equal(remaining, want) {
		t.Errorf("want the remaining flags %q, got %q", want, remaining)
	}
	defer release.Enter(t.Context())()
	service := releaseProbes[0]
	if got := do(New(Options{Seed: 1, Cluster: true}), service.method, service.path, service.body); got.Status != 201 {
		t.Errorf("want the gate to allow the name, got %s", got.Body)
	}
}

func TestRangeOfReleasesIsKubernetesOwn(t *testing.T) {
	allowed := compatibility.DefaultBuildEffectiveVersion().AllowedEmulationVersionRange()
	if !strings.HasPrefix(allowed, strings.Replace(kubeversion.Range(), " to ", "..", 1)) {
		t.Errorf("Kubernetes emulates %s, but package kubeversion says %s", allowed, kubeversion.Range())
	}
}

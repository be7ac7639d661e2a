//go:build conformance

package conformance

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	simenvtest "github.com/vmreplay/vmreplay/sim/internal/cluster/envtest"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// TestSuiteServerServesOrNamesEachRealPath takes the paths that a real server with all APIs lists at "/", and the resources of
// each of its group versions.
func TestSuiteServerServesOrNamesEachRealPath(t *testing.T) {
	t.Parallel()
	const allAPIs = "api/all=true"
	env, config := start(t, func(env *envtest.Environment) {
		env.CRDDirectoryPaths = nil
		env.ControlPlane.APIServer.Configure().Set("runtime-config", allAPIs)
	})
	release := releaseOf(t, &server{config: config})
	key, err := os.ReadFile(filepath.Join(env.ControlPlane.APIServer.CertDir, "sa-signer.crt"))
	if err != nil {
		t.Fatal(err)
	}
	defer release.Enter(t.Context())()
	args := []string{"--runtime-config=" + allAPIs, "--service-account-issuer=" + config.Host, "--service-account-key-file=key", "--secure-port=443"}
	api, _ := simenvtest.NewServer(args, apiserver.Options{})
	ours := simenvtest.NewInstance(api, simenvtest.InstanceConfig{Args: args, Files: map[string][]byte{"key": key}, AskedMinor: release.Version.Minor()})
	get := func(path string) (*engine.Response, simenvtest.ServingGap) {
		r := &engine.Request{Method: http.MethodGet, Path: path, Header: map[string]string{"X-Remote-User": "admin"}}
		return ours.Complete(r, api.Serve(r))
	}
	client := discovery.NewDiscoveryClientForConfigOrDie(config).RESTClient()
	realPaths := pathsBelowRoot(t, func(path string) []byte {
		body, err := client.Get().AbsPath(path).DoRaw(t.Context())
		if err != nil {
			t.Fatal(path, err)
		}
		return body
	})
	for _, path := range realPaths {
		response, gap := get(path)
		switch {
		case response.Status == http.StatusOK:
		case gap.Unserved != nil:
			t.Logf("%s is recorded as unserved: %q", path, gap.Unserved)
		default:
			t.Errorf("%s has the status %d, and is not recorded as unserved", path, response.Status)
		}
	}
	ourPaths := pathsBelowRoot(t, func(path string) []byte {
		response, _ := get(path)
		return response.Body
	})
	for _, path := range ourPaths {
		if !slices.Contains(realPaths, path) {
			t.Errorf("the real server does not have %s", path)
		}
	}
}

// pathsBelowRoot returns the paths that a server lists at "/", and those of the resources that can be watched.
func pathsBelowRoot(t *testing.T, get func(path string) []byte) []string {
	t.Helper()
	var index metav1.RootPaths
	if err := json.Unmarshal(get("/"), &index); err != nil || len(index.Paths) == 0 {
		t.Fatalf("expected a list of paths, found %v and the error %v", index, err)
	}
	paths := slices.Clone(index.Paths)
	for _, path := range index.Paths {
		isNamedGroupVersion := strings.HasPrefix(path, "/apis/") && strings.Count(path, "/") == 3
		if !isNamedGroupVersion && path != "/api/v1" {
			continue
		}
		var list metav1.APIResourceList
		if err := json.Unmarshal(get(path), &list); err != nil {
			t.Fatal(path, err)
		}
		for _, r := range list.APIResources {
			if slices.Contains(r.Verbs, "watch") {
				paths = append(paths, path+"/"+r.Name)
			}
		}
	}
	return paths
}

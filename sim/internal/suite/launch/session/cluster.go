package session

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/vmreplay/vmreplay/sim/internal/suite"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

// nowhere is a kubeconfig for port 0, on which no server can listen. Clients that find an empty file try localhost:8080.
const nowhere = `apiVersion: v1
kind: Config
current-context: vmreplay-has-no-cluster
clusters: [{name: none, cluster: {server: "https://` + suite.NoClusterAddress + `"}}]
users: [{name: none, user: {token: none}}]
contexts: [{name: vmreplay-has-no-cluster, context: {cluster: none, user: none}}]
`

// clusterVariables lead a client to a cluster without a kubeconfig.
var clusterVariables = []string{"KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT", "KUBERNETES_MASTER", "HELM_KUBEAPISERVER"}

// WithoutCluster returns variables that lead to no cluster. It writes their kubeconfig into dir.
func WithoutCluster(user []string, dir string) ([]string, error) {
	kubeconfig := filepath.Join(dir, "kubeconfig")
	env := slices.DeleteFunc(slices.Clone(user), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return slices.Contains(clusterVariables, name)
	})
	return append(env, "KUBECONFIG="+kubeconfig), os.WriteFile(kubeconfig, []byte(nowhere), 0o600)
}

// ForgetCluster undoes what a Makefile may have exported, or written into the session's kubeconfig. On a system without
// namespaces, a program that the suite starts could reach that cluster.
func (s *TestSession) ForgetCluster() error {
	for _, name := range clusterVariables {
		os.Unsetenv(name)
	}
	file, err := os.CreateTemp(s.dir, "kubeconfig")
	if err != nil {
		return err
	}
	_, err = file.WriteString(nowhere)
	return cmp.Or(err, file.Close(), os.Setenv("KUBECONFIG", file.Name()))
}

// ProvideAssets sets KUBEBUILDER_ASSETS, without which some suites skip their tests. The servers there are never started.
func (s *TestSession) ProvideAssets() error {
	if os.Getenv(EnvAssets) != "" {
		return nil
	}
	dir, err := os.MkdirTemp(s.dir, wire.StandInAssets)
	if err != nil {
		return err
	}
	return cmp.Or(WriteAssets(dir), os.Setenv(EnvAssets, dir))
}

// EnvAssets names the folder of the servers that envtest starts.
const EnvAssets = "KUBEBUILDER_ASSETS"

// WriteAssets fills a folder for KUBEBUILDER_ASSETS with servers that only say that they are none.
func WriteAssets(dir string) error {
	for _, name := range []string{"etcd", "kube-apiserver"} {
		script := "#!/bin/sh\necho 'vmreplay test simulates " + name + " only for envtest: set " + EnvAssets + " to start the real one' >&2\nexit 1\n"
		if err := os.WriteFile(filepath.Join(dir, name), []byte(script), 0o700); err != nil {
			return err
		}
	}
	if kubectl, err := exec.LookPath("kubectl"); err == nil {
		if err := os.Symlink(kubectl, filepath.Join(dir, "kubectl")); err != nil {
			return err
		}
	}
	return nil
}

// SilenceLibraries keeps the API server's libraries from writing into the output.
func SilenceLibraries() { klog.SetLogger(logr.Discard()) }

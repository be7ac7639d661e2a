// Package envtest has what the patches of envtest need, and starts a simulated API server.
package envtest

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"net/url"
	"os"
	"path/filepath"

	"sigs.k8s.io/controller-runtime/pkg/client/config"
	"sigs.k8s.io/controller-runtime/pkg/internal/testing/certs"
	"sigs.k8s.io/controller-runtime/pkg/internal/testing/process"
)

type Environment struct {
	Config             *config.Config
	UseExistingCluster *bool
}

func (te *Environment) useExistingCluster() bool { return false }

// Start returns a client. One certificate in dir serves all purposes. The addresses exist only in the simulation.
func (te *Environment) Start(dir string) (*http.Client, error) {
	pair, err := certs.NewTinyCA()
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, "server.pem")
	if err := os.WriteFile(file, pair, 0o600); err != nil {
		return nil, err
	}
	server := process.State{Args: []string{"--etcd-servers=http://localhost:40001"}}
	for _, name := range []string{"tls-cert", "tls-private-key", "client-ca"} {
		server.Args = append(server.Args, "--"+name+"-file="+file)
	}
	server.HealthCheck.URL = url.URL{Scheme: "https", Host: "localhost:40002"}
	te.Config = &config.Config{Host: server.HealthCheck.URL.String()}
	user, err := tls.X509KeyPair(pair, pair)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(pair)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{user}}}
	return &http.Client{Transport: transport}, server.Start()
}

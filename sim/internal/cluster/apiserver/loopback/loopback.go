// Package loopback serves an API server over HTTPS to local programs, such as kubectl and test suites:
//
//	api := apiserver.New(apiserver.Options{})
//	server, err := loopback.Listen(api.Handler(), 0)
//	defer server.Close()
//	clients := kubernetes.NewForConfigOrDie(server.Config())
//
// The server is reachable only from this machine, and every client has full access.
package loopback

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// Name is the name of the cluster, user and context in the kubeconfig.
const Name = "vmreplay"

const address = "127.0.0.1"

// A Server is a running HTTPS server.
type Server struct {
	http      *http.Server
	url       string
	authority []byte // PEM
	ended     chan error
}

// Listen serves a handler on a port of 127.0.0.1. Port 0 picks a free port.
func Listen(h http.Handler, port int) (*Server, error) {
	pair, authority, err := newCertificate()
	if err != nil {
		return nil, fmt.Errorf("generating a certificate: %w", err)
	}
	listener, err := net.Listen("tcp", fmt.Sprintf("%s:%d", address, port))
	if err != nil {
		return nil, err
	}
	s := &Server{
		http: &http.Server{Handler: h, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0),
			TLSConfig: &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}},
		url: "https://" + listener.Addr().String(), authority: authority, ended: make(chan error, 1),
	}
	go func() { s.ended <- s.http.ServeTLS(listener, "", "") }()
	return s, nil
}

// URL returns the server's address.
func (s *Server) URL() string { return s.url }

// Config returns the configuration for Go clients.
func (s *Server) Config() *rest.Config {
	return &rest.Config{Host: s.url, TLSClientConfig: rest.TLSClientConfig{CAData: s.authority}}
}

// Kubeconfig returns a kubeconfig file for the server.
func (s *Server) Kubeconfig() ([]byte, error) {
	config := clientcmdapi.NewConfig()
	config.Clusters[Name] = &clientcmdapi.Cluster{Server: s.url, CertificateAuthorityData: s.authority}
	// The token is not checked, but without one kubectl asks for a password.
	config.AuthInfos[Name] = &clientcmdapi.AuthInfo{Token: Name}
	config.Contexts[Name] = &clientcmdapi.Context{Cluster: Name, AuthInfo: Name}
	config.CurrentContext = Name
	return clientcmd.Write(*config)
}

// Close stops the server and closes all connections, including open watches.
func (s *Server) Close() error {
	err := s.http.Close()
	if ended := <-s.ended; !errors.Is(ended, http.ErrServerClosed) {
		err = errors.Join(err, ended)
	}
	return err
}

package realtime

import (
	"bytes"
	"context"
	"net/http"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A Plane is a running kube-apiserver that stores JSON in its etcd. It is safe for concurrent use.
type Plane struct {
	URL string
	// Transport authenticates as the administrator, unless a request has credentials.
	Transport http.RoundTripper
	Etcd      *clientv3.Client
	// Version is the server's release, such as v1.34.1.
	Version string
	// PodCertificate is the certificate, in PEM, with which pods serve their webhooks.
	PodCertificate []byte
	// ServiceAccounts reports that the server rejects a pod whose ServiceAccount is missing.
	ServiceAccounts bool

	stops []func()
}

// Do sends a request. path includes the query.
func (p *Plane) Do(ctx context.Context, method, path string, header map[string]string, body []byte) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, p.URL+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header = headerOf(header)
	return p.Transport.RoundTrip(req)
}

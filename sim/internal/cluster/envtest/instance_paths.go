package envtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/keyutil"
	"k8s.io/kubernetes/pkg/serviceaccount"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/emulation"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// This file serves the paths outside /api and /apis that only the server of a suite has.

const (
	metricsPath       = "/metrics"
	healthMetricsPath = "/metrics/slis"
	metricsType       = "text/plain; version=0.0.4; charset=utf-8"
)

// The only metrics whose values the simulation knows.
const (
	buildMetric = `# HELP kubernetes_build_info The version of Kubernetes.
# TYPE kubernetes_build_info gauge
kubernetes_build_info{major="1",minor="%d"} 1
`
	healthMetric = `# HELP kubernetes_healthcheck The result of a single health check.
# TYPE kubernetes_healthcheck gauge
kubernetes_healthcheck{name="ping",type="healthz"} 1
kubernetes_healthcheck{name="ping",type="livez"} 1
kubernetes_healthcheck{name="ping",type="readyz"} 1
`
)

// A document is the content of a path. lack is as an element of ServingGap.Unserved, or empty.
type document struct {
	contentType string
	body        []byte
	lack        string
}

// completePath is Complete for a path outside the APIs. The status 404 means that the request was authorized. Every unknown
// path counts as unserved, because the paths of a real server depend on its release, its gates and its flags.
func (i *ServerInstance) completePath(r *engine.Request, response *engine.Response) (*engine.Response, ServingGap) {
	path := "/" + strings.Trim(r.Asked(), "/")
	isAnswered := response.Status == http.StatusOK
	switch {
	case isAnswered && path == "/":
		return i.withOwnPaths(response), ServingGap{}
	case isAnswered && asksForDetails(r.Path):
		return response, ServingGap{Unserved: []string{"the details of " + path + "?verbose"}}
	case response.Status != http.StatusNotFound:
		return response, ServingGap{}
	}
	d, isKnown := i.documents()[path]
	if !isKnown || r.Method != http.MethodGet {
		return response, ServingGap{Unserved: []string{r.Method + " " + r.Asked()}}
	}
	var gap ServingGap
	if d.lack != "" {
		gap.Unserved = []string{d.lack}
	}
	return &engine.Response{Status: http.StatusOK, Header: map[string]string{"Content-Type": d.contentType}, Body: d.body}, gap
}

// asksForDetails reports whether a path has the parameter with which a health check lists its parts.
func asksForDetails(pathAndQuery string) bool {
	_, query, _ := strings.Cut(pathAndQuery, "?")
	options, _ := url.ParseQuery(query) // the valid parameters remain
	return options.Has("verbose")
}

// withOwnPaths adds the paths of documents to the server's list of paths.
func (i *ServerInstance) withOwnPaths(response *engine.Response) *engine.Response {
	var index metav1.RootPaths
	if err := json.Unmarshal(response.Body, &index); err != nil {
		return response
	}
	for path := range i.documents() {
		index.Paths = append(index.Paths, path)
	}
	slices.Sort(index.Paths)
	return &engine.Response{Status: response.Status, Header: response.Header, Body: kind.Marshal(index)}
}

// documents returns the instance's own documents by path.
func (i *ServerInstance) documents() map[string]document {
	all := map[string]document{
		metricsPath:       {metricsType, fmt.Appendf(nil, buildMetric, emulation.Current().Version.Minor()), "most metrics of " + metricsPath},
		healthMetricsPath: {metricsType, []byte(healthMetric), "most metrics of " + healthMetricsPath},
	}
	issuer, err := i.tokenIssuer()
	if err != nil { // a real server starts without these paths too
		return all
	}
	configuration, _ := issuer.GetConfigJSON()
	keys, _ := issuer.GetKeysetJSON()
	all[serviceaccount.OpenIDConfigPath] = document{contentType: "application/json", body: configuration}
	all[serviceaccount.JWKSPath] = document{"application/jwk-set+json", keys, "tokens that the keys of " + serviceaccount.JWKSPath + " can verify"}
	return all
}

// tokenIssuer describes the issuer of ServiceAccount tokens, with the keys that the flags name.
func (i *ServerInstance) tokenIssuer() (serviceaccount.OpenIDMetadataProvider, error) {
	f := parseFlags(i.config.Args)
	var keys []any
	for path := range strings.SplitSeq(f["service-account-key-file"], ",") {
		inFile, err := keyutil.ParsePublicKeysPEM(i.config.Files[path])
		if err != nil {
			return nil, err
		}
		keys = append(keys, inFile...)
	}
	getter, err := serviceaccount.StaticPublicKeysGetter(keys)
	if err != nil {
		return nil, err
	}
	issuer, _, _ := strings.Cut(f["service-account-issuer"], ",") // the first of several signs the tokens
	host := cmp.Or(f.last("external-hostname"), f.last("advertise-address"), f.last("bind-address"), "127.0.0.1")
	return serviceaccount.NewOpenIDMetadataProvider(issuer, f.last("service-account-jwks-uri"), net.JoinHostPort(host, f.last("secure-port")), getter)
}

package envtest

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apiserver/pkg/authentication/user"
	registrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent/protocol"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// An aggregator is the aggregation layer of kube-apiserver: it forwards the requests for an APIService to that
// APIService's own server.
type aggregator struct {
	api       *apiserver.Server
	gate      engine.Gate
	post      protocol.Post
	onConnect func(apiService string)
	// registered holds the APIServices that kube-apiserver has not made itself, by name. Most suites have none.
	registered map[string]*registration
}

// A registration is an APIService with the results of its last check.
type registration struct {
	*registrationv1.APIService
	// address is the host and port of the server. It is empty unless the APIService is available.
	address string
	// resources are those that the server lists. isCurrent is false if the server has given no list.
	resources []apidiscoveryv2.APIResourceDiscovery
	isCurrent bool
	// lastCheck numbers the scheduled checks, of which only the last one runs.
	lastCheck int
	failures  int // checks in a row in which the server did not respond
}

// Aggregate makes the APIServices of a server from NewServer take effect. post reaches the suite's listeners. onConnect is
// called with the name of an APIService whenever its Service leads to an address.
func Aggregate(api *apiserver.Server, gate engine.Gate, post protocol.Post, onConnect func(apiService string)) {
	a := &aggregator{api: api, gate: gate, post: post, onConnect: onConnect, registered: map[string]*registration{}}
	api.Observe(a.observe)
	api.SetAggregator(a.serve)
}

func (a *aggregator) serve(r *engine.Request, sender user.Info, local func() *engine.Response) *engine.Response {
	if len(a.registered) == 0 {
		return local()
	}
	path, query, _ := strings.Cut(r.Path, "?")
	parts := strings.Split(strings.Trim(path, "/"), "/")
	switch {
	case parts[0] != "apis" || len(parts) < 3 && r.Method != http.MethodGet:
		return local()
	case len(parts) == 1:
		return a.listGroups(local())
	case len(parts) == 2:
		return a.describeGroup(parts[1], local())
	}
	to := a.registered[parts[2]+"."+parts[1]]
	switch {
	case to == nil || to.Spec.Service == nil:
		return local()
	case to.address == "":
		return textResponse(http.StatusServiceUnavailable, "service unavailable")
	case isWatch(query) || r.Header["Upgrade"] != "":
		return textResponse(http.StatusNotImplemented, "vmreplay forwards no watch or stream to an aggregated server")
	}
	answer, err := a.forward(to.APIService, to.address, r, sender)
	if err != nil {
		return textResponse(http.StatusServiceUnavailable, "error trying to reach service: "+err.Error())
	}
	return &engine.Response{Status: answer.Status, Header: answer.Header, Body: answer.Body}
}

func isWatch(query string) bool {
	options, _ := url.ParseQuery(query) // the aggregated server reports a bad query
	return options.Has("watch") && options.Get("watch") != "0" && !strings.EqualFold(options.Get("watch"), "false")
}

func textResponse(status int, text string) *engine.Response {
	return &engine.Response{Status: status, Header: map[string]string{"Content-Type": "text/plain; charset=utf-8"}, Body: []byte(text + "\n")}
}

// forward sends a request to the server of an APIService. While that server has not answered, forward panics with
// engine.ErrUnanswered, so that the engine repeats the step.
func (a *aggregator) forward(to *registrationv1.APIService, address string, r *engine.Request, sender user.Info) (*protocol.Letter, error) {
	letter := protocol.Letter{Method: r.Method, URL: "https://" + address + r.Path, Header: proxyHeader(r.Header, sender), Body: r.Body}
	letter.Header["Host"] = to.Spec.Service.Name + "." + to.Spec.Service.Namespace + ".svc" // the name that the certificate must have
	if !to.Spec.InsecureSkipTLSVerify {
		letter.Authorities = cmp.Or(string(to.Spec.CABundle), "none")
	}
	answer, err := a.post(letter)
	if errors.Is(err, protocol.ErrUnanswered) {
		panic(engine.ErrUnanswered)
	}
	if errors.Is(err, protocol.ErrNobody) {
		return nil, protocol.ErrDown
	}
	return answer, err
}

// consumedHeaders are the prefixes of the header fields that an aggregated server must not get from a client.
var consumedHeaders = []string{"Accept-Encoding", "Authorization", "Impersonate-", "Vmreplay-", "X-Remote-"}

// proxyHeader returns the header of a request with the user in place of the credentials.
func proxyHeader(original map[string]string, sender user.Info) map[string]string {
	header := map[string]string{protocol.RemoteUser: sender.GetName(), "X-Remote-Group": strings.Join(sender.GetGroups(), "\n")}
	for key, values := range sender.GetExtra() {
		header["X-Remote-Extra-"+url.QueryEscape(key)] = strings.Join(values, "\n")
	}
	for name, value := range original {
		if !slices.ContainsFunc(consumedHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			header[name] = value
		}
	}
	return header
}

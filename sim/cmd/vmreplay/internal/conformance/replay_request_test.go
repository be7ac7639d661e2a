package conformance

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	apirequest "k8s.io/apiserver/pkg/endpoints/request"

	"github.com/vmreplay/vmreplay/sim/internal/suite/execute/requestlog"
	"github.com/vmreplay/vmreplay/sim/internal/suite/testbinary/wire"
)

const crdResource = "customresourcedefinitions.apiextensions.k8s.io"

// A replayedRequest is a request of a log with what it is about.
type replayedRequest struct {
	*requestlog.LoggedRequest
	address *url.URL
	info    *apirequest.RequestInfo
	// id has the path as its resource if the request is for no resource.
	id objectID
	// answer is the document of the simulated response.
	answer any
}

var requestInfos = &apirequest.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

func parseLogged(logged *requestlog.LoggedRequest) (*replayedRequest, error) {
	address, err := url.ParseRequestURI(logged.Path)
	if err != nil {
		return nil, err
	}
	info, err := requestInfos.NewRequestInfo(&http.Request{Method: logged.Method, URL: address})
	if err != nil {
		return nil, err
	}
	q := &replayedRequest{LoggedRequest: logged, address: address, info: info, id: objectID{resource: address.Path}}
	q.answer = documentOf(logged.ResponseHeader["Content-Type"], logged.Response)
	if !info.IsResourceRequest {
		return q, nil
	}
	q.id.resource = schema.GroupResource{Group: info.APIGroup, Resource: info.Resource}.String()
	name := info.Name
	if name == "" && info.Verb == "create" {
		name = q.createdName()
	}
	switch {
	case q.id.resource == "namespaces":
		q.id.key = name
	case name != "":
		q.id.key = joinKey(info.Namespace, name)
	}
	return q, nil
}

// createdName returns the name in a create, or else the one that the simulated server has generated, or "".
func (q *replayedRequest) createdName() string {
	meta := valueAt(documentOf(q.Header["Content-Type"], q.Body), "metadata")
	if name := textAt(meta, "name"); name != "" {
		return name
	}
	const suffixLength, maxBase = 5, 58
	base := textAt(meta, "generateName")
	base = base[:min(len(base), maxBase)]
	drawn := cmp.Or(textAt(q.answer, "metadata", "name"), textAt(q.answer, "details", "name"))
	if strings.HasPrefix(drawn, base) && len(drawn) == len(base)+suffixLength {
		return drawn
	}
	return ""
}

func (q *replayedRequest) isWrite() bool {
	return q.Method != http.MethodGet && q.info.IsResourceRequest && !q.address.Query().Has("dryRun")
}

func (q *replayedRequest) groups() []string {
	return strings.FieldsFunc(q.Header[wire.HeaderGroup], func(r rune) bool { return r == '\n' })
}

// forRealServer returns the request with the values that the real server has issued.
func (q *replayedRequest) forRealServer(host string, issued *issuedValues) (*http.Request, error) {
	body := editBody(q.Header["Content-Type"], q.Body, func(document any) any {
		if q.info.Verb == "create" && q.info.Name == "" {
			document = withName(mapLeaves("", document, func(_ string, leaf any) any { return leaf }), q.createdName())
		}
		return issued.toReal(q.id, document)
	})
	request, err := http.NewRequest(q.Method, strings.TrimSuffix(host, "/")+issued.realPath(q.id.resource, q.address), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", "") // otherwise Go's default would become a field manager
	for name, values := range q.Header {
		isOfTransport := slices.Contains([]string{wire.HeaderUser, wire.HeaderGroup, "Accept-Encoding", "Content-Length"}, name)
		if !isOfTransport && !strings.HasPrefix(name, "Vmreplay-") {
			request.Header[name] = strings.Split(values, "\n")
		}
	}
	if header := q.Header["Authorization"]; header != "" {
		request.Header.Set("Authorization", issued.realAuthorization(header))
	}
	return request, nil
}

// A realAnswer is a response of the real server.
type realAnswer struct {
	status   int
	header   http.Header
	document any
	// stream is set instead of document for a watch.
	stream io.ReadCloser
}

func (a *realAnswer) close() {
	if a.stream != nil {
		a.stream.Close()
	}
}

// sendTo returns a transport's error as an answer with the status 0, because a server may drop a connection on purpose.
func sendTo(transport http.RoundTripper, request *http.Request) *realAnswer {
	response, err := recording{next: transport}.onceCached(request)
	if err != nil {
		return &realAnswer{document: map[string]any{"message": err.Error()}}
	}
	answer := &realAnswer{status: response.StatusCode, header: response.Header}
	if streams(request) && answer.status == http.StatusOK {
		answer.stream = response.Body
		return answer
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return &realAnswer{document: map[string]any{"message": err.Error()}}
	}
	answer.document = documentOf(response.Header.Get("Content-Type"), body)
	return answer
}

func isSuccess(status int) bool {
	return status >= http.StatusOK && status < http.StatusMultipleChoices
}

// Package apipath finds the verb, the resource and the query in the method and the path of a request.
package apipath

import (
	"net/http"
	"net/url"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// ConnectSubresources are the subresources whose admission operation is CONNECT.
var ConnectSubresources = map[string]bool{"exec": true, "attach": true, "portforward": true, "proxy": true}

var paths = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

// A ParsedRequest holds what can be derived from the method and path alone. It is shared and must
// not be modified.
type ParsedRequest struct {
	Info    *request.RequestInfo
	Options url.Values // the URL's query parameters; nil if the path is invalid
}

// requests caches parsed requests across all runs of the process. Each request is parsed for
// Describe and again for Serve, and most requests repeat.
var requests memo.Memo[[2]string, ParsedRequest]

// Parse parses a request with kube-apiserver's RequestInfoFactory.
func Parse(method, path string) (ParsedRequest, error) {
	return requests.Get([2]string{method, path}, func() (ParsedRequest, error) {
		at, err := url.ParseRequestURI(path)
		if err != nil {
			return ParsedRequest{Info: &request.RequestInfo{Verb: strings.ToLower(method), Path: path}}, err
		}
		options := at.Query()
		at.RawQuery = ""
		info, err := paths.NewRequestInfo(&http.Request{Method: method, URL: at})
		return ParsedRequest{info, options}, err
	})
}

// Resource returns the resource that the path names.
func (to ParsedRequest) Resource() schema.GroupVersionResource {
	return schema.GroupVersionResource{Group: to.Info.APIGroup, Version: to.Info.APIVersion, Resource: to.Info.Resource}
}

// InfoWithQuery is like the field info, but takes the query of a list into account. It may select a watch, or a single name.
func (to ParsedRequest) InfoWithQuery(method string) *request.RequestInfo {
	if to.Info.Verb == "list" && len(to.Options) > 0 {
		if info, err := paths.NewRequestInfo(&http.Request{Method: method, URL: &url.URL{Path: to.Info.Path, RawQuery: to.Options.Encode()}}); err == nil {
			return info
		}
	}
	return to.Info
}

package apiserver

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/apiserver/openapi"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// describe gives the documents of OpenAPI v3, by path. Few clients ask for them,
// and they are made for the first one.
func (c *catalog) buildOpenAPIV3() map[string][]byte {
	byPath := map[string][]Resource{}
	for _, e := range c.served {
		path := listPath(e.groupVersion().String())
		byPath[path] = append(byPath[path], e.res.Resource)
	}
	documents := map[string][]byte{}
	for path, kinds := range byPath {
		document, err := openapi.Document(path, kinds)
		if err != nil {
			continue // as on a real server, the kind is served without a description
		}
		documents[path] = document
	}
	documents[""] = openapi.Root(documents)
	return documents
}

// swagger is the document of OpenAPI v2, as JSON and as protobuf.
type swagger struct {
	text, binary []byte
	err          error
}

func (c *catalog) buildOpenAPIV2() (s swagger) {
	s.text, s.binary, s.err = openapi.Swagger(c.openAPI())
	return s
}

// serveOpenAPI answers below /openapi.
func (s *Server) serveOpenAPI(path, accept string) (*engine.Response, error) {
	if path == openAPIPath+"v2" {
		all := s.catalog.swagger()
		if all.err != nil {
			return nil, fmt.Errorf("describing all kinds in OpenAPI v2: %w", all.err)
		}
		if strings.Contains(accept, "com.github.proto-openapi.spec.v2") {
			return &engine.Response{Status: http.StatusOK, Header: swaggerHeader, Body: all.binary}, nil
		}
		return jsonResponse(http.StatusOK, all.text), nil
	}
	if document, ok := s.catalog.openAPI()[strings.Trim(strings.TrimPrefix(path, openAPIPath+"v3"), "/")]; ok {
		return jsonResponse(http.StatusOK, document), nil
	}
	return pageNotFound(), nil
}

const openAPIPath = "openapi/"

var swaggerHeader = map[string]string{"Content-Type": "application/com.github.proto-openapi.spec.v2.v1.0+protobuf"}

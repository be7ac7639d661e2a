package apiserver

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/apiserver/openapi"
	"github.com/vmreplay/vmreplay/sim/engine"
)

// buildOpenAPIV3 returns the OpenAPI v3 documents by path. Few clients request them, so they are
// built on first use.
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
			continue // like a real server, serve the kinds without a schema document
		}
		documents[path] = document
	}
	documents[""] = openapi.Root(documents)
	return documents
}

// swagger holds the OpenAPI v2 document as JSON and as protobuf.
type swagger struct {
	text, binary []byte
	err          error
}

func (c *catalog) buildOpenAPIV2() (s swagger) {
	s.text, s.binary, s.err = openapi.Swagger(c.openAPI())
	return s
}

// serveOpenAPI serves the paths under /openapi.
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

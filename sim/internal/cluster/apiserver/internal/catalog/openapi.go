package catalog

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/apireply"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/openapi"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

// buildOpenAPIV3 returns the OpenAPI v3 documents by path. Few clients request them, so they are
// built on first use.
func (c *KindCatalog) buildOpenAPIV3() map[string][]byte {
	byPath := map[string][]kind.Resource{}
	for _, e := range c.Served {
		path := ListPath(e.GroupVersion().String())
		byPath[path] = append(byPath[path], e.Res.Resource)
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

func (c *KindCatalog) buildOpenAPIV2() (s swagger) {
	s.text, s.binary, s.err = openapi.Swagger(c.openAPI())
	return s
}

// ServeOpenAPI serves the paths under /openapi.
func (c *KindCatalog) ServeOpenAPI(path, accept string) (*engine.Response, error) {
	if path == OpenAPIPath+"v2" {
		all := c.swagger()
		if all.err != nil {
			return nil, fmt.Errorf("describing all kinds in OpenAPI v2: %w", all.err)
		}
		if strings.Contains(accept, "com.github.proto-openapi.spec.v2") {
			return &engine.Response{Status: http.StatusOK, Header: swaggerHeader, Body: all.binary}, nil
		}
		return apireply.JSON(http.StatusOK, all.text), nil
	}
	if document, ok := c.openAPI()[strings.Trim(strings.TrimPrefix(path, OpenAPIPath+"v3"), "/")]; ok {
		return apireply.JSON(http.StatusOK, document), nil
	}
	return apireply.PageNotFound(), nil
}

// OpenAPIPath begins the paths that ServeOpenAPI serves.
const OpenAPIPath = "openapi/"

var swaggerHeader = map[string]string{"Content-Type": "application/com.github.proto-openapi.spec.v2.v1.0+protobuf"}

package ovncheckout

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"strconv"

	"github.com/vmreplay/vmreplay/sim/internal/packs/internal/ovsdbstore"
	"github.com/vmreplay/vmreplay/sim/internal/util/goparse"
)

// The files in which libovsdb's generator has put the schemas of the databases.
const northboundModel, southboundModel = "pkg/ovsdb/ovnnb/model.go", "pkg/ovsdb/ovnsb/model.go"

// tables returns a manifest with a CRD for each table of the checkout in dir.
func tables(dir string) (manifest string, _ error) {
	for _, model := range []string{northboundModel, southboundModel} {
		crds, err := definitionsIn(filepath.Join(dir, filepath.FromSlash(model)))
		if err != nil {
			return manifest, err
		}
		for _, crd := range crds {
			text, _ := json.Marshal(crd) // maps, lists and scalars can always be encoded
			manifest += "\n---\n" + string(text)
		}
	}
	return manifest, nil
}

// definitionsIn converts the first string of a Go file that is a schema.
func definitionsIn(path string) ([]map[string]any, error) {
	file, err := goparse.Read(token.NewFileSet(), path)
	if err != nil {
		return nil, err
	}
	for node := range ast.Preorder(file) {
		if literal, is := node.(*ast.BasicLit); is && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value) // the parser has accepted it
			if crds, err := ovsdbstore.Definitions([]byte(text)); err == nil {
				return crds, nil
			}
		}
	}
	return nil, fmt.Errorf("%s: expected a string with an OVSDB schema, found none: generate the file with libovsdb's modelgen", path)
}

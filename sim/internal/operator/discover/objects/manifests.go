package objects

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/manifest"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/placeholders"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// ParseConcrete returns the objects in a file of the repository, except unrendered templates.
func ParseConcrete(from string, text []byte) []RepositoryObject {
	return WithoutTemplates(Parse(from, text))
}

// WithoutTemplates removes the objects that contain template actions. The data of a ConfigMap may
// contain templates for the program that reads it.
func WithoutTemplates(all []RepositoryObject) []RepositoryObject {
	return slices.DeleteFunc(all, func(o RepositoryObject) bool {
		content := maps.Clone(o.Object)
		if o.GetKind() == "ConfigMap" {
			delete(content, "data")
		}
		whole, _ := json.Marshal(content) // cannot fail: content was decoded from JSON
		return o.GetKind() != CRDKind && IsTemplate(whole)
	})
}

// templateAction matches an action of a Go template. It does not match the expressions that
// controllers evaluate, such as "${{ outputs.commit }}" or "{{args.url}}".
var templateAction = regexp.MustCompile(`(^|[^$])\{\{-?\s*([^A-Za-z\s]|\w+([^\w.[]|$))`)

// Parse returns the Kubernetes objects in a YAML or JSON text. It skips other documents:
// repositories are full of values files, templates and settings.
func Parse(from string, text []byte) []RepositoryObject {
	all, _ := ParseManifest(from, text)
	return all
}

// splitTexts caches the documents of manifests. One command may discover several revisions and installations, which share most files.
var splitTexts memo.Memo[memo.Hash, [][]byte]

// ParseManifest is like ParseObjects, but also returns the first syntax error.
func ParseManifest(from string, text []byte) (all []RepositoryObject, syntaxErr error) {
	if !bytes.Contains(text, []byte("apiVersion")) {
		return nil, nil
	}
	contents, syntaxErr := splitTexts.Get(memo.Text(text), func() ([][]byte, error) { return SplitDocuments(placeholders.SubstituteVariables(text)) })
	for _, content := range contents {
		o := RepositoryObject{From: from}
		if o.UnmarshalJSON(content) != nil || o.GetAPIVersion() == "" {
			continue
		}
		if base := o.GetGenerateName(); base != "" && o.GetName() == "" { // scenarios refer to objects by name
			o.SetName(strings.TrimRight(base, "-."))
			o.SetGenerateName("")
		}
		if !o.IsList() {
			all = append(all, o)
			continue
		}
		_ = o.EachListItem(func(item runtime.Object) error { // the callback never fails
			all = append(all, RepositoryObject{Unstructured: *item.(*unstructured.Unstructured), From: from})
			return nil
		})
	}
	return all, syntaxErr
}

// SplitDocuments converts each document of a YAML or JSON text to JSON. It skips documents with
// syntax errors and returns the first such error.
func SplitDocuments(text []byte) (all [][]byte, first error) {
	if all, ok := splitJSON(text); ok {
		return all, nil
	}
	reader, linesBefore := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))), 0
	for {
		document, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return all, first
		}
		var content []byte
		if err == nil {
			content, err = yaml.YAMLToJSON(document)
		}
		if err == nil {
			all = append(all, content)
		} else if first == nil {
			first = atLine(err, document, linesBefore)
		}
		linesBefore += bytes.Count(document, []byte("\n")) + 1 // +1 for the "---" line, which the YAML reader drops
	}
}

// atLine returns the syntax error of a document with its line counted from the start of the file.
func atLine(err error, document []byte, linesBefore int) error {
	padded := append(bytes.Repeat([]byte("\n"), linesBefore), document...)
	if _, again := yaml.YAMLToJSON(padded); again != nil {
		err = again
	}
	if line, _ := manifest.TabIndent(padded, err); line > 0 {
		return fmt.Errorf("line %d: %s", line, manifest.TabMessage)
	}
	return err
}

// splitJSON returns the values of a JSON stream, or false if text is not one.
func splitJSON(text []byte) (all [][]byte, ok bool) {
	for decoder := json.NewDecoder(bytes.NewReader(text)); ; {
		var value json.RawMessage
		if err := decoder.Decode(&value); err != nil {
			return all, errors.Is(err, io.EOF)
		}
		all = append(all, value)
	}
}

// IsTemplate reports whether a text has an action of a Go template.
func IsTemplate(text []byte) bool { return templateAction.Match(text) }

// Package manifest parses the YAML and JSON files that kubectl accepts, and keeps the position of each field.
package manifest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/vmreplay/vmreplay/sim/internal/util/userfile"
)

// Files calls read for a file, or for each .yaml, .yml and .json file under a directory.
func Files(path string, read func(name string, text []byte)) error {
	return userfile.WalkDir(path, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || name != path && !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(name)) {
			return err
		}
		text, err := os.ReadFile(name)
		if err == nil {
			read(name, text)
		}
		return err
	})
}

// Objects parses YAML or JSON and returns its objects, including the items of lists. It skips empty
// documents. On a syntax error it returns the objects before the error, and the error names the file.
func Objects(file string, text []byte) (all []*yaml.Node, err error) {
	// Concatenated files can have a byte order mark at the start of any line.
	text = bytes.ReplaceAll(userfile.Normalize(text), []byte("\n\ufeff"), []byte("\n"))
	documents, isJSON := jsonDocuments(text)
	if !isJSON {
		documents, err = yamlDocuments(file, text)
	}
	for _, document := range documents {
		if document.ShortTag() != "!!null" {
			all = append(all, flattenLists(document)...)
		}
	}
	return all, err
}

func yamlDocuments(file string, text []byte) (all []*yaml.Node, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return all, syntaxError(file, text, err)
		}
		all = append(all, document.Content...)
	}
}

// syntaxError adds the file to an error of the YAML parser, and the position or cause where the
// parser omits it.
func syntaxError(file string, text []byte, err error) error {
	if line, column := Alias(text, err); line > 0 {
		file = Place(file, &yaml.Node{Line: line, Column: column})
	}
	if line, column := TabIndent(text, err); line > 0 {
		return fmt.Errorf("%s: %s", Place(file, &yaml.Node{Line: line, Column: column}), TabMessage)
	}
	return fmt.Errorf("%s: %w", file, err)
}

var unknownAnchor = regexp.MustCompile(`unknown anchor '(.*)' referenced`)

// Alias locates the alias behind an "unknown anchor" error, for which the parser gives no position.
// For other errors, line is 0.
func Alias(text []byte, err error) (line, column int) {
	name := unknownAnchor.FindStringSubmatch(err.Error())
	if name == nil {
		return 0, 0
	}
	at := regexp.MustCompile(`(?m)^( *|[^#\n]*?(?:[-:?] +|[\[{,] *))\*` + regexp.QuoteMeta(name[1]) + `(?:$|[^\w-])`).FindSubmatchIndex(text)
	if at == nil {
		return 0, 0
	}
	return 1 + bytes.Count(text[:at[3]], []byte("\n")), 1 + utf8.RuneCount(text[at[2]:at[3]])
}

func flattenLists(node *yaml.Node) (all []*yaml.Node) {
	k, items := Value(node, "kind"), Value(node, "items")
	if k == nil || items == nil || !strings.HasSuffix(k.Value, "List") {
		return []*yaml.Node{node}
	}
	for _, item := range items.Content {
		all = append(all, flattenLists(item)...)
	}
	return all
}

// Place formats a node's position as file:line:column.
func Place(file string, node *yaml.Node) string {
	return strings.TrimPrefix(fmt.Sprintf("%s:%d:%d", file, node.Line, node.Column), ":")
}

// Value returns the value of a key in a mapping, or nil.
func Value(node *yaml.Node, key string) *yaml.Node {
	if node == nil {
		return nil
	}
	if node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	for i := 0; node.Kind == yaml.MappingNode && i+1 < len(node.Content); i += 2 {
		if node.Content[i].Value == key {
			return node.Content[i+1]
		}
	}
	return nil
}

// At returns the node at a path such as spec.versions[0].name, or its deepest existing ancestor.
func At(node *yaml.Node, path string) *yaml.Node {
	for _, part := range strings.FieldsFunc(path, func(r rune) bool { return r == '.' || r == '[' || r == ']' }) {
		next := Value(node, part)
		if i, err := strconv.Atoi(part); err == nil && node.Kind == yaml.SequenceNode && i < len(node.Content) {
			next = node.Content[i]
		}
		if next == nil {
			return node
		}
		node = next
	}
	return node
}

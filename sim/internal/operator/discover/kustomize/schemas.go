package kustomize

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/placeholders"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// Kustomize copies, encodes and parses every object several times, which takes seconds for a large CRD, and
// discovery builds many folders with the same CRDs. So kustomize sees a placeholder instead of each schema, and
// the schemas are parsed once and put into the result.

const (
	schemaKey         = "openAPIV3Schema"
	placeholderPrefix = "vmreplay-folded-schema-"
)

var (
	// schemaPath matches the part of a JSON patch's path that is inside a schema.
	schemaPath = regexp.MustCompile(schemaKey + `(/[\w.-]+)*`)
	// blockKey matches a line with a key whose value is on the following lines.
	blockKey = regexp.MustCompile(`^ *([\w.-]+):\n`)
)

// foldingFS is a disk on which the schemas of CRDs are placeholders, except for the parts that patches change.
type foldingFS struct {
	filesys.FileSystem
	// patched is true for each path in a schema that a patch changes, and false for the paths above it.
	patched map[string]bool
	// blocks holds the text for which each placeholder stands.
	blocks map[string][]byte
}

// ReadFile implements filesys.FileSystem.
func (f *foldingFS) ReadFile(path string) ([]byte, error) {
	text, err := f.FileSystem.ReadFile(path)
	if err != nil || !bytes.Contains(text, []byte(schemaKey)) {
		return text, err
	}
	if !bytes.Contains(text, []byte(" "+schemaKey+":\n")) {
		f.notePatches(text)
		return text, nil
	}
	var folded []byte
	for len(text) > 0 {
		end := lineLength(text)
		if string(bytes.TrimLeft(text[:end], " ")) == schemaKey+":\n" {
			end = entryLength(text)
			folded = f.fold(folded, text[:end], "")
		} else {
			folded = append(folded, text[:end]...)
		}
		text = text[end:]
	}
	return folded, nil
}

func (f *foldingFS) notePatches(text []byte) {
	for _, path := range schemaPath.FindAllString(string(text), -1) {
		above := ""
		for part := range strings.SplitSeq(path, "/") {
			above += "/" + part
			f.patched[above] = f.patched[above] || above == "/"+path
		}
	}
}

// fold appends the entries of the YAML mapping at path, with placeholders for their values.
func (f *foldingFS) fold(to, text []byte, path string) []byte {
	for len(text) > 0 {
		entry := text[:entryLength(text)]
		text = text[len(entry):]
		line, block := entry[:lineLength(entry)], entry[lineLength(entry):]
		key := blockKey.FindSubmatch(line)
		if key == nil || len(block) == 0 {
			to = append(to, entry...)
			continue
		}
		inner := path + "/" + string(key[1])
		switch changed, isAbove := f.patched[inner]; {
		case changed:
			to = append(to, entry...)
		case isAbove:
			to = f.fold(append(to, line...), block, inner)
		default:
			placeholder := placeholderPrefix + strconv.Itoa(len(f.blocks))
			f.blocks[placeholder] = block
			to = append(append(to, line[:len(line)-1]...), " "+placeholder+"\n"...)
		}
	}
	return to
}

func lineLength(text []byte) int {
	if end := bytes.IndexByte(text, '\n'); end >= 0 {
		return end + 1
	}
	return len(text)
}

// entryLength returns the length of the first line and of the lines that are indented below it.
func entryLength(text []byte) int {
	indent, end := len(text)-len(bytes.TrimLeft(text, " ")), lineLength(text)
	for end < len(text) {
		line := text[end : end+lineLength(text[end:])]
		rest := bytes.TrimLeft(line, " ")
		if len(line)-len(rest) <= indent && len(rest) > 0 && rest[0] != '\n' && rest[0] != '#' {
			break
		}
		end += len(line)
	}
	return end
}

// unfold returns the objects in kustomize's output with their schemas, which are shared and must not be modified.
// It returns false unless every placeholder is there exactly as it went in: a generator may have read the CRD as
// text, or a patch may have been merged with it.
func (f *foldingFS) unfold(folder string, output []byte) ([]objects.RepositoryObject, bool) {
	if len(f.blocks) > 0 && !bytes.Equal(placeholders.SubstituteVariables(output), output) { // the schemas may have variables too
		return nil, false
	}
	all, restored, seen := objects.Parse(folder, output), 0, map[string]bool{}
	var restore func(value any) any
	restore = func(value any) any {
		switch v := value.(type) {
		case map[string]any:
			for key, inner := range v {
				v[key] = restore(inner)
			}
		case []any:
			for i, inner := range v {
				v[i] = restore(inner)
			}
		case string:
			if parsed := parseBlock(f.blocks[v]); parsed != nil {
				restored, seen[v] = restored+1, true
				return parsed
			}
		}
		return value
	}
	for _, o := range all {
		restore(o.Object)
	}
	return all, len(seen) == len(f.blocks) && restored == bytes.Count(output, []byte(placeholderPrefix))
}

var parsedBlocks memo.Memo[memo.Hash, any]

// parseBlock decodes YAML as kustomize does. It returns nil if the text is empty or invalid.
func parseBlock(text []byte) any {
	if text == nil {
		return nil
	}
	value, _ := parsedBlocks.Get(memo.Text(text), func() (content any, _ error) {
		var decoded any
		if err := yaml.Unmarshal(text, &decoded); err != nil {
			return nil, err
		}
		encoded, err := json.Marshal(decoded)
		if err == nil {
			err = utiljson.Unmarshal(encoded, &content)
		}
		return content, err
	})
	return value
}

package conformance

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	protoconv "github.com/vmreplay/vmreplay/sim/internal/util/protobuf"
)

var transcoder = protoconv.Transcoder{Scheme: builtin.Scheme}

func isProtobuf(contentType string) bool {
	return strings.HasPrefix(contentType, runtime.ContentTypeProtobuf)
}

// documentOf is like decoded, and also knows the kinds that client-go lacks, such as CustomResourceDefinition.
func documentOf(contentType string, body []byte) any {
	if text := transcoder.ToJSON(body); text != nil {
		return decoded(runtime.ContentTypeJSON, text)
	}
	return decoded(contentType, body)
}

// readFrame returns the next event of a watch.
func readFrame(stream *bufio.Reader, contentType string) (map[string]any, error) {
	text, err := readFrameAsJSON(stream, contentType)
	if err != nil {
		return nil, err
	}
	var event map[string]any
	err = json.Unmarshal(text, &event)
	return event, err
}

func readFrameAsJSON(stream *bufio.Reader, contentType string) ([]byte, error) {
	if !isProtobuf(contentType) {
		return stream.ReadBytes('\n')
	}
	const prefix = 4
	size, err := stream.Peek(prefix)
	if err != nil {
		return nil, err
	}
	frame := make([]byte, prefix+binary.BigEndian.Uint32(size))
	if _, err := io.ReadFull(stream, frame); err != nil {
		return nil, err
	}
	text := transcoder.FrameToJSON(frame)
	if text == nil {
		return nil, errors.New("expected an event of a built-in kind in protobuf")
	}
	return text, nil
}

// editBody passes the document of a request's body to edit, which returns a copy. A body that is malformed, or that edit
// leaves as it is, keeps its bytes.
func editBody(contentType string, body []byte, edit func(any) any) []byte {
	text := body
	switch {
	case isProtobuf(contentType):
		text = transcoder.ToJSON(body)
	case strings.Contains(contentType, "yaml") && !json.Valid(body):
		text, _ = yaml.YAMLToJSON(body) // nil after an error
	}
	var document any
	if utiljson.Unmarshal(text, &document) != nil { // unlike package json, it keeps large integers
		return body
	}
	edited := edit(document)
	if reflect.DeepEqual(edited, document) {
		return body
	}
	var encoded bytes.Buffer
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false) // the size of a body may be what a test is about
	if err := encoder.Encode(edited); err != nil {
		panic(err)
	}
	if isProtobuf(contentType) {
		return transcoder.FromJSON(encoded.Bytes())
	}
	return encoded.Bytes()
}

// mapLeaves returns a copy of a document in which change has replaced each string and number. A path looks like ".spec.ports.0".
func mapLeaves(path string, v any, change func(path string, leaf any) any) any {
	switch x := v.(type) {
	case map[string]any:
		c := make(map[string]any, len(x))
		for k, e := range x {
			c[k] = mapLeaves(path+"."+k, e, change)
		}
		return c
	case []any:
		c := make([]any, len(x))
		for i, e := range x {
			c[i] = mapLeaves(path+"."+strconv.Itoa(i), e, change)
		}
		return c
	}
	return change(path, v)
}

// mapPatchLeaves is like mapLeaves for a JSON patch. Each value has the path at which the patch puts it.
func mapPatchLeaves(operations []any, change func(path string, leaf any) any) []any {
	c := make([]any, len(operations))
	for i, operation := range operations {
		target := strings.ReplaceAll(textAt(operation, "path"), "/", ".")
		c[i] = mapLeaves("", operation, func(path string, leaf any) any {
			if below, isValue := strings.CutPrefix(path, ".value"); isValue {
				return change(target+below, leaf)
			}
			return change("", leaf)
		})
	}
	return c
}

// valueAt returns a nested member of a document, or nil.
func valueAt(v any, keys ...string) any {
	for _, key := range keys {
		m, _ := v.(map[string]any)
		v = m[key]
	}
	return v
}

func textAt(v any, keys ...string) string {
	s, _ := valueAt(v, keys...).(string)
	return s
}

func mapAt(v any, keys ...string) map[string]any {
	m, _ := valueAt(v, keys...).(map[string]any)
	return m
}

func listAt(v any, keys ...string) []any {
	l, _ := valueAt(v, keys...).([]any)
	return l
}

// keyOf returns an object's "namespace/name" or "name".
func keyOf(object any) string {
	return joinKey(textAt(object, "metadata", "namespace"), textAt(object, "metadata", "name"))
}

func joinKey(namespace, name string) string { return strings.TrimPrefix(namespace+"/"+name, "/") }

func versionOf(object any) string { return textAt(object, "metadata", "resourceVersion") }

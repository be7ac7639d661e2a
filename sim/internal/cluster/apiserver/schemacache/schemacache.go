// Package schemacache keeps client-go's schema for server-side apply in the user's cache. Nearly every process that makes
// a run needs that schema, which client-go parses twice from 400 kB of YAML.
package schemacache

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

// Dir is the folder of the cache, which a program may set before its first run. Nothing is cached unless the folder exists.
var Dir string

// The defaults of fields have the types of a YAML decoder.
func init() {
	gob.Register(map[any]any{})
	gob.Register([]any{})
}

// TypeConverter returns a converter that equals parse(scheme). It calls parse only if the cache lacks the schema.
func TypeConverter(scheme *runtime.Scheme, parse func(*runtime.Scheme) managedfields.TypeConverter) managedfields.TypeConverter {
	path, err := cacheFile()
	if err != nil {
		return parse(scheme)
	}
	if parser, err := load(path); err == nil {
		return managedfields.NewSchemeTypeConverter(scheme, parser)
	}
	converter := parse(scheme)
	_ = save(path, converter) // a failure only makes the next process slower
	return converter
}

// cacheFile returns the file of this executable, because another one may link another client-go.
func cacheFile() (string, error) {
	if Dir == "" {
		return "", errors.New("the cache has no folder")
	}
	program, err := os.Executable()
	if err != nil {
		return "", err
	}
	info, err := os.Stat(program)
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("%x-%x.schema", info.ModTime().UnixNano(), info.Size())
	return filepath.Join(Dir, name), nil
}

func load(path string) (*typed.Parser, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(data[min(len(data), sha256.Size):])
	data, isIntact := bytes.CutPrefix(data, sum[:])
	if !isIntact {
		return nil, errors.New("the file is damaged")
	}
	parser := new(typed.Parser)
	return parser, gob.NewDecoder(bytes.NewReader(data)).Decode(&parser.Schema.Types)
}

// save writes a checksum and the schema. It does so atomically, because other processes may read it.
func save(path string, converter managedfields.TypeConverter) error {
	value, err := anyValue(converter)
	if err != nil {
		return err
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(value.Schema().Types); err != nil {
		return err
	}
	sum := sha256.Sum256(data.Bytes())
	file, err := os.CreateTemp(filepath.Dir(path), "*.schema")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = file.Write(append(sum[:], data.Bytes()...))
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// anyValue converts an empty object. A converter hides its schema, but each of its values has the whole schema.
func anyValue(converter managedfields.TypeConverter) (*typed.TypedValue, error) {
	return converter.ObjectToTyped(&unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}})
}

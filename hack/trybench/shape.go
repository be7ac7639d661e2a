//go:build linux

package main

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// storeCode is the program of every generated operator.
//
//go:embed testdata/store
var storeCode embed.FS

// A shape describes a generated operator by what makes real operators expensive to test.
type shape struct {
	// fields is the number of settings in the spec. One group of ten reaches the pods, and the others a ConfigMap.
	fields int
	// crdBytes is the size of a further part of the CRD's schema. If it is not 0, the operator patches its CRD at every start.
	crdBytes int
	// poll is the time between two reconciles without an event, or 0.
	poll time.Duration
	// largeTemplate gives the StatefulSet three pods of four containers, each with 50 environment variables.
	largeTemplate bool
}

type object = map[string]any

// generate writes the operator's repository into dir, which must not hold one yet.
func (s shape) generate(dir string) error {
	code, err := fs.Sub(storeCode, "testdata/store")
	if err != nil {
		return err
	}
	if err := os.CopyFS(dir, code); err != nil {
		return err
	}
	files := map[string][]byte{"go.mod": []byte("module store.example\n\ngo 1.25\n")}
	for name, content := range map[string]object{
		"config/crd/stores.yaml":            s.crd(),
		"config/samples/store.yaml":         s.sample(),
		"config/manager/manager.yaml":       s.deployment(),
		"config/manager/kustomization.yaml": {"resources": []string{"manager.yaml"}},
	} {
		if files[name], err = json.MarshalIndent(content, "", " "); err != nil { // JSON is YAML
			return err
		}
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func objectSchema(properties object) object {
	return object{"type": "object", "properties": properties}
}

const groupSize = 10

// group returns the schema of groupSize settings of several types.
func group(description string) object {
	types := []object{{"type": "string"}, {"type": "boolean"}, {"type": "integer", "minimum": 1, "maximum": 100}}
	settings := object{}
	for i := range groupSize {
		setting := object{"description": description}
		maps.Copy(setting, types[i%len(types)])
		settings[fmt.Sprintf("setting%d", i)] = setting
	}
	return objectSchema(settings)
}

// groups returns the schema of n groups.
func groups(n int, description string) object {
	all := object{}
	for i := range n {
		all[fmt.Sprintf("group%d", i)] = group(description)
	}
	return objectSchema(all)
}

// bytesPerField is about what a described field takes in the JSON of a CRD, in ours as in those of controller-gen.
const bytesPerField = 250

// crd returns the CRD. Its bulk is in the status, so that its size does not change the number of fields to edit.
func (s shape) crd() object {
	spec := objectSchema(object{
		"image":    object{"type": "string", "minLength": 1},
		"replicas": object{"type": "integer", "minimum": 1, "maximum": 5},
		"pod":      group("A setting of the pods."),
		"config":   groups(s.fields/groupSize-1, "A setting of the configuration file."),
	})
	spec["required"] = []string{"image", "replicas"}
	status := objectSchema(object{
		"phase":              object{"type": "string", "enum": []string{"Pending", "Ready"}},
		"observedGeneration": object{"type": "integer"},
		"details":            groups(s.crdBytes/bytesPerField/groupSize, strings.Repeat("Unused. ", 24)),
	})
	root := objectSchema(object{"spec": spec, "status": status})
	root["required"] = []string{"spec"}
	return object{
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": object{"name": "stores.store.example"},
		"spec": object{
			"group": "store.example", "scope": "Namespaced",
			"names": object{"kind": "Store", "listKind": "StoreList", "plural": "stores", "singular": "store"},
			"versions": []object{{
				"name": "v1", "served": true, "storage": true,
				"subresources": object{"status": object{}}, "schema": object{"openAPIV3Schema": root},
			}},
		},
	}
}

func (s shape) sample() object {
	spec := object{"image": "store:1", "replicas": 1}
	if s.largeTemplate {
		spec["replicas"] = 3
	}
	return object{"apiVersion": "store.example/v1", "kind": "Store", "metadata": object{"name": "example"}, "spec": spec}
}

func (s shape) deployment() object {
	args := []string{"-poll=" + s.poll.String(), fmt.Sprintf("-patch-crd=%t", s.crdBytes > 0)}
	if s.largeTemplate {
		args = append(args, "-containers=4", "-variables=50")
	}
	labels := object{"app": "manager"}
	return object{
		"apiVersion": "apps/v1", "kind": "Deployment", "metadata": object{"name": "manager", "namespace": "stores"},
		"spec": object{"selector": object{"matchLabels": labels}, "template": object{
			"metadata": object{"labels": labels},
			"spec":     object{"containers": []object{{"name": "manager", "image": "manager", "args": args}}},
		}},
	}
}

package operator

import (
	"bytes"
	"cmp"
	"errors"
	"path/filepath"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/apiserver"
	"github.com/vmreplay/vmreplay/sim/apiserver/crd"
	"github.com/vmreplay/vmreplay/sim/report/wholefile"
)

// Write puts the kinds and the installation into a folder, where stories find them.
func (o *Operator) Write(dir string) error {
	return errors.Join(o.WriteInstallation(dir), WriteKinds(dir, o.Kinds))
}

// KindsFile is where definitions are in that folder.
const KindsFile = "crds/kinds.yaml"

// WriteKinds puts definitions into a folder, without the slips that files are refused for.
func WriteKinds(dir string, all []Object) error {
	var kinds bytes.Buffer
	for i, kind := range all {
		if slices.ContainsFunc(all[:i], func(first Object) bool { return rivals(first, kind) }) {
			continue
		}
		tidy, err := crd.Tidy(kind.Object)
		if err != nil {
			return err
		}
		text, err := yaml.Marshal(tidy)
		if err != nil {
			return err
		}
		kinds.WriteString("---\n")
		kinds.Write(text)
	}
	return Put(dir, KindsFile, kinds.Bytes())
}

// WriteInstallation puts what is installed into a folder, without the kinds.
func (o *Operator) WriteInstallation(dir string) error {
	var installed []Object
	for _, object := range slices.Concat(o.namespaces(), o.storageClasses(), o.podClasses(), o.Installed) {
		if !served(o.Kinds, object) {
			continue // of another project, as a Certificate is
		}
		object.Unstructured = *object.DeepCopy()
		code(&object)
		switch {
		case isOfCluster(o.Kinds, object):
			object.SetNamespace("") // some have one, which a server ignores
		case object.GetNamespace() == "":
			object.SetNamespace(o.Pod.Namespace)
		}
		installed = append(installed, object)
	}
	objects := []any{}
	for _, object := range installed {
		objects = append(objects, object.Object)
	}
	objects = append(objects, node)
	fixture, err := yaml.Marshal(map[string]any{"apiVersion": "vmreplay/v1alpha1", "kind": "Fixture", "objects": objects})
	if err != nil {
		return err
	}
	return Put(dir, "fixtures/installation.yaml", fixture)
}

// node is where the operator's pod runs.
var node = map[string]any{
	"apiVersion": "v1", "kind": "Node", "metadata": map[string]any{"name": nodeName, "labels": map[string]any{"kubernetes.io/hostname": nodeName, "kubernetes.io/os": "linux"}},
	"status": map[string]any{
		"allocatable": map[string]any{"cpu": "16", "memory": "64Gi", "pods": "110"}, "capacity": map[string]any{"cpu": "16", "memory": "64Gi", "pods": "110"},
		"conditions": []any{map[string]any{"type": "Ready", "status": "True"}},
		"addresses":  []any{map[string]any{"type": "InternalIP", "address": "10.1.0.1"}},
	},
}

// builtin is the kind of an object, if it is Kubernetes' own.
func builtin(o Object) *apiserver.Resource {
	all := apiserver.Builtin()
	if i := slices.IndexFunc(all, func(r apiserver.Resource) bool { return r.GVK() == o.GroupVersionKind() }); i >= 0 {
		return &all[i]
	}
	return nil
}

// namespaces are those of the pod, the samples and the installation, unless they are
// installed, or something in an example is there to make them.
func (o *Operator) namespaces() (all []Object) {
	names := []string{"default", cmp.Or(o.Pod.Namespace, "default")}
	for _, s := range o.Samples {
		names = append(names, s.namespace())
		for _, other := range s.With {
			names = append(names, other.namespace())
		}
	}
	for _, installed := range o.Installed {
		if installed.GetNamespace() != "" {
			names = append(names, installed.GetNamespace())
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		installed := slices.ContainsFunc(o.Installed, func(i Object) bool { return i.GetKind() == "Namespace" && i.GetName() == name })
		if !installed && !slices.ContainsFunc(o.Samples, func(s Sample) bool {
			return s.makes(name) || slices.ContainsFunc(s.With, func(w Object) bool { return w.makes(name) })
		}) {
			namespace := Object{}
			namespace.SetUnstructuredContent(map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}})
			all = append(all, namespace)
		}
	}
	return all
}

// makes says that a custom resource of the whole cluster is called as a namespace is: a project or a
// tenant, whose namespace its operator makes.
func (o *Object) makes(namespace string) bool {
	return o.Cluster && o.GetName() == namespace && builtin(*o) == nil
}

// Put writes one file below a folder.
func Put(dir, name string, text []byte) error {
	path := filepath.Join(dir, filepath.FromSlash(name))
	if err := wholefile.Folder(filepath.Dir(path)); err != nil {
		return err
	}
	return wholefile.Replace(path, text)
}

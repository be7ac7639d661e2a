package stages

import (
	"encoding/json"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/fakekit"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
)

var patchTypes = map[string]types.PatchType{
	"json": types.JSONPatchType, "merge": types.MergePatchType, "strategic": types.StrategicMergePatchType, "apply": types.ApplyPatchType,
}

// writes returns the API writes of a KWOK Stage, including its Events. The callback "left" receives
// the object after each write to it.
func (p *controller) writes(stage *Stage, o *fakekit.Meta, left func(*apiserver.Object)) (all []fakekit.Write) {
	own := func(w fakekit.Write) {
		do := w.Do
		w.Do = func() (*apiserver.Object, error) {
			written, err := do()
			if err == nil && written != nil {
				left(written)
			}
			return written, err
		}
		all = append(all, w)
	}
	for _, s := range stage.spec.Steps {
		if s.Event != nil {
			all = append(all, p.createEvent(o, s.Event))
		}
		if s.Finalizers != nil {
			own(p.PatchLive(o.Ref, o.UID, "", s.Finalizers.change))
		}
		if s.Delete {
			return append(all, p.Delete(o.Ref, o.UID, new(int64)))
		}
		if s.Patch != nil {
			own(p.patch(stage, s.Patch, o))
		}
		if s.Apply != nil {
			all = append(all, p.apply(stage, s.Apply, o))
		}
	}
	return all
}

// patch returns a write that patches the object with a rendered template.
func (p *controller) patch(stage *Stage, by *patch, o *fakekit.Meta) fakekit.Write {
	kind := patchTypes[by.Type]
	if kind == "" {
		kind = types.MergePatchType
		if o.Ref.Kind == fakekit.KindPod || o.Ref.Kind == fakekit.KindNode {
			kind = types.StrategicMergePatchType
		}
	}
	return fakekit.Write{Verb: "patch", Ref: o.Ref, Detail: by.Subresource, Do: func() (*apiserver.Object, error) {
		data, err := stage.templates[by.Template].json(p.subject(o))
		if err == nil && by.Root != "" {
			data, err = underRoot(by.Root, kind, data)
		}
		if err != nil {
			return nil, err
		}
		return p.API.Patch(o.Ref, kind, data, by.Subresource)
	}}
}

// underRoot turns a patch of one field, named by the argument "root", into a patch of the whole
// object.
func underRoot(root string, kind types.PatchType, data []byte) ([]byte, error) {
	if kind != types.JSONPatchType {
		return json.Marshal(map[string]json.RawMessage{root: data})
	}
	var operations []map[string]any
	if err := json.Unmarshal(data, &operations); err != nil {
		return nil, err
	}
	for _, o := range operations {
		path, _ := o["path"].(string)
		o["path"] = "/" + root + path
	}
	return json.Marshal(operations)
}

// apply returns a write that creates or updates the complete object that a template renders.
func (p *controller) apply(stage *Stage, by *patch, o *fakekit.Meta) fakekit.Write {
	return fakekit.Write{Verb: "apply", Ref: o.Ref, Detail: "stage " + stage.name, Do: func() (*apiserver.Object, error) {
		data, err := stage.templates[by.Template].json(p.subject(o))
		if err != nil {
			return nil, err
		}
		var content map[string]any
		if err := utiljson.Unmarshal(data, &content); err != nil {
			return nil, err
		}
		ref := engine.Ref{Kind: fakekit.String(content, "kind"), Namespace: fakekit.String(content, "metadata", "namespace"), Name: fakekit.String(content, "metadata", "name")}
		if by.Subresource == "" {
			if made, err := p.API.Create(content); !apierrors.IsAlreadyExists(err) {
				return made, err
			}
		}
		kind := patchTypes[by.Type]
		if kind == "" {
			kind = types.ApplyPatchType
		}
		return p.API.Patch(ref, kind, data, by.Subresource)
	}}
}

// change edits the finalizers and reports whether they changed.
func (f *finalizers) change(content map[string]any) bool {
	before, _ := fakekit.Field(content, "metadata", "finalizers").([]any)
	after := slices.DeleteFunc(slices.Clone(before), func(name any) bool {
		return f.Empty || slices.Contains(f.Remove, finalizer{name.(string)})
	})
	for _, add := range f.Add {
		if !slices.Contains(after, any(add.Value)) {
			after = append(after, add.Value)
		}
	}
	if slices.Equal(before, after) {
		return false
	}
	fakekit.Set(content, after, "metadata", "finalizers")
	return true
}

// createEvent returns a write that creates an Event for an object. Errors are ignored.
func (p *controller) createEvent(o *fakekit.Meta, e *event) fakekit.Write {
	ref := engine.Ref{Kind: "Event", Namespace: o.Ref.Namespace, Name: o.Ref.Name + "."}
	if ref.Namespace == "" {
		ref.Namespace = "default"
	}
	now := fakekit.Timestamp(p.Gate.Wall())
	w := p.Create(ref, map[string]any{
		"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{"namespace": ref.Namespace, "generateName": strings.ToLower(ref.Name)},
		"involvedObject": map[string]any{"apiVersion": o.Content()["apiVersion"], "kind": o.Content()["kind"],
			"namespace": o.Ref.Namespace, "name": o.Ref.Name, "uid": o.UID},
		"type": e.Type, "reason": e.Reason, "message": e.Message, "count": int64(1),
		"firstTimestamp": now, "lastTimestamp": now, "source": map[string]any{"component": Process},
	})
	w.Ignore, w.Continue = func(error) bool { return true }, true
	return w
}

package apiserver

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/vmreplay/vmreplay/sim/apiserver/builtin"
)

// ProtectStorage has new claims and volumes get their finalizers. It is for who takes them away again.
func (s *Server) ProtectStorage() { s.protects = true }

// mutateByPlugins has the plug-ins of kube-apiserver complete an object, of which it owns the top
// and the metadata.
func (s *Server) mutateByPlugins(res *resource, object map[string]any, old *Object, w write) error {
	chain, a, err := s.plugins(res, object, old, w)
	if chain == nil {
		return err
	}
	if err := admission.NewChainHandler(chain...).Admit(context.Background(), a, nil); err != nil {
		return err
	}
	changed, err := res.Rules.Code().Codec.Encode(a.GetObject())
	set(object, "spec", changed["spec"])
	for _, key := range []string{"annotations", "finalizers"} {
		set(child(object, "metadata"), key, child(changed, "metadata")[key])
	}
	return err
}

func (s *Server) validateByPlugins(res *resource, object map[string]any, old *Object, w write) error {
	chain, a, err := s.plugins(res, object, old, w)
	if chain == nil {
		return err
	}
	return admission.NewChainHandler(chain...).Validate(context.Background(), a, nil)
}

// plugins are those that may have something to say of a write, and the write as they take it. For
// most writes there are none, and nothing is decoded.
func (s *Server) plugins(res *resource, object map[string]any, old *Object, w write) (chain []admission.Interface, _ admission.Attributes, err error) {
	all := builtin.Plugins[res.key]
	if all == nil || w.reviewed || w.subresource != "" || old != nil && object["spec"] != nil && equal(object["spec"], old.content["spec"]) {
		return nil, nil, nil
	}
	ref := refOf(res, child(object, "metadata"))
	for _, p := range all {
		read := slices.DeleteFunc(s.List(p.Reads, ""), func(o *Object) bool { return o.res.Namespaced && o.ref.Namespace != ref.Namespace })
		if !s.matter(p.Reads, read, object) {
			continue
		}
		plugin, err := instantiate(p, read)
		if err != nil {
			return nil, nil, err
		}
		chain = append(chain, plugin)
	}
	if chain == nil {
		return nil, nil, nil
	}
	var before runtime.Object
	codec, operation := res.Rules.Code().Codec, admission.Create
	typed, err := codec.Decode(object)
	if old != nil && err == nil {
		operation = admission.Update
		before, err = codec.Decode(old.content)
	}
	if err != nil {
		return nil, nil, err
	}
	return chain, admission.NewAttributesRecord(typed, before, res.GVK(), ref.Namespace, ref.Name, res.gr.WithVersion(res.Version), "",
		operation, w.options(old != nil), w.dryRun, s.user()), nil
}

// matter says whether the objects of a kind, or that there are none, can bear on another object.
func (s *Server) matter(kind string, all []*Object, object map[string]any) bool {
	switch kind {
	case "":
		return s.protects
	case "PriorityClass":
		return text(child(object, "spec"), "priorityClassName") != "" || slices.ContainsFunc(all, func(o *Object) bool { return o.content["globalDefault"] == true })
	case "StorageClass":
		return true // without one, nothing may grow
	}
	return len(all) > 0
}

func instantiate(p builtin.Plugin, read []*Object) (_ admission.Interface, err error) {
	typed := make([]any, len(read))
	for i, o := range read {
		if typed[i], err = o.decode(); err != nil {
			return nil, err
		}
	}
	return p.With(typed)
}

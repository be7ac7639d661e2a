package apiserver

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// The tests of this package also use toy kinds: custom resources with and without a status
// subresource.
func init() { defaultResources = append(defaultResources, toys...) }

var toyVersion = schema.GroupVersion{Group: "toys.example.com", Version: "v1"}

var toys = []Resource{
	{Group: toyVersion.Group, Version: "v1", Plural: "widgets", Singular: "widget", Kind: "Widget", ShortNames: []string{"wi"}, Namespaced: true, Status: true,
		New: func() runtime.Object { return new(Widget) }},
	{Group: toyVersion.Group, Version: "v1", Plural: "gadgets", Singular: "gadget", Kind: "Gadget", ShortNames: []string{"ga"}, Namespaced: true,
		New: func() runtime.Object { return new(Gadget) }},
	{Group: toyVersion.Group, Version: "v1", Plural: "doodads", Singular: "doodad", Kind: "Doodad", ShortNames: []string{"do"}, Namespaced: true, Status: true,
		New: func() runtime.Object { return new(Doodad) }},
}

type toySpec struct {
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
}

type toyStatus struct {
	Phase    string   `json:"phase,omitempty"`
	NodeName string   `json:"nodeName,omitempty"`
	Ready    bool     `json:"ready,omitempty"`
	Created  bool     `json:"created,omitempty"`
	Asked    []string `json:"asked,omitempty"`
}

type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              toySpec   `json:"spec,omitempty"`
	Status            toyStatus `json:"status,omitempty"`
}

type (
	Gadget Widget
	Doodad Widget
)

type GadgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`
	Items           []Gadget `json:"items"`
}

func copied[T any](of *T) *T {
	text, err := json.Marshal(of)
	if err != nil {
		panic(err)
	}
	into := new(T)
	if err := json.Unmarshal(text, into); err != nil {
		panic(err)
	}
	return into
}

func (w *Widget) DeepCopy() *Widget                  { return copied(w) }
func (w *Widget) DeepCopyObject() runtime.Object     { return copied(w) }
func (g *Gadget) DeepCopy() *Gadget                  { return copied(g) }
func (g *Gadget) DeepCopyObject() runtime.Object     { return copied(g) }
func (g *Doodad) DeepCopyObject() runtime.Object     { return copied(g) }
func (l *GadgetList) DeepCopyObject() runtime.Object { return copied(l) }

func addToys(s *runtime.Scheme) error {
	s.AddKnownTypes(toyVersion, &Widget{}, &Gadget{}, &GadgetList{}, &Doodad{})
	metav1.AddToGroupVersion(s, toyVersion)
	return nil
}

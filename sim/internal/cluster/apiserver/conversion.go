package apiserver

import (
	"maps"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/catalog"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
)

// servedAs returns the endpoint that serves a kind in the given version.
func (s *Server) servedAs(gvk schema.GroupVersionKind) catalog.Endpoint {
	for _, e := range s.catalog.Served {
		if e.Shown.GVK() == gvk {
			return s.withConversionWebhook(e)
		}
	}
	return catalog.Endpoint{}
}

// Converts reports whether any kind has a conversion webhook. If so, reads can call a webhook too.
func (s *Server) Converts() bool { return s.catalog.Converts }

// withConversionWebhook makes the endpoint's view convert through its webhook, if it has one.
func (s *Server) withConversionWebhook(at catalog.Endpoint) catalog.Endpoint {
	if at.View == nil || at.View.Converter.Name == "" {
		return at
	}
	view := *at.View
	to := func(version *catalog.KindVersion) func(map[string]any) (map[string]any, error) {
		return func(content map[string]any) (map[string]any, error) {
			return s.convert(view.Converter, content, version.APIVersion)
		}
	}
	view.In, view.Out = to(at.Res), to(at.Shown)
	at.View = &view
	return at
}

func (s *Server) convert(by kind.Webhook, content map[string]any, to string) (map[string]any, error) {
	if content["apiVersion"] == to {
		return content, nil
	}
	after, err := parts{s}.Webhooks().Convert(by, s.identity.UID("ConversionReview", by.Name), content, to)
	if err != nil {
		s.interruptIfUnanswered(err)
		return nil, err
	}
	// The webhook may change only labels and annotations. The field manager also converts objects without metadata.
	meta := map[string]any{}
	maps.Copy(meta, jsonmap.Child(content, "metadata"))
	for _, key := range []string{"labels", "annotations"} {
		jsonmap.Set(meta, key, jsonmap.Child(after, "metadata")[key])
	}
	after["metadata"] = meta
	return after, nil
}

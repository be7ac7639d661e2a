package inject

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// A target is what the path of a request addresses.
type target struct{ resource, namespace, name, subresource string }

// ResourceOf returns the key in wire.Real.Kinds for the path of a request, which may have a query. It returns "" for discovery.
func ResourceOf(path string) string {
	path, _, _ = strings.Cut(path, "?")
	return targetOf(path).resource
}

func targetOf(path string) (t target) {
	parts, group := strings.Split(strings.Trim(path, "/"), "/"), ""
	switch {
	case parts[0] == "api" && len(parts) > 2:
		parts = parts[2:]
	case parts[0] == "apis" && len(parts) > 3:
		parts, group = parts[3:], "."+parts[1]
	default:
		return t
	}
	if parts[0] == "namespaces" && len(parts) > 2 && parts[2] != "status" && parts[2] != "finalize" {
		t.namespace, parts = parts[1], parts[2:]
	}
	parts = append(parts, "", "")
	t.resource, t.name, t.subresource = parts[0]+group, parts[1], parts[2]
	return t
}

// verb returns the verb of a request as kube-apiserver names it.
func (t target) verb(method string, query url.Values) string {
	switch {
	case method == http.MethodPost:
		return "create"
	case method == http.MethodPut:
		return "update"
	case method == http.MethodDelete && t.name == "":
		return "deletecollection"
	case method != http.MethodGet || t.name != "":
		return strings.ToLower(method)
	case query.Has("watch") && !slices.Contains([]string{"false", "0"}, strings.ToLower(query.Get("watch"))):
		return "watch"
	}
	return "list"
}

// selectedName returns the name that the field selector of a list or watch requires, or "".
func selectedName(query url.Values) string {
	for term := range strings.SplitSeq(query.Get("fieldSelector"), ",") {
		if name, ok := strings.CutPrefix(term, "metadata.name="); ok {
			return strings.TrimPrefix(name, "=")
		}
	}
	return ""
}

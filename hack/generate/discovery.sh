#!/usr/bin/env bash
# Writes kube-apiserver's discovery data (kinds, verbs, subresources) to
# sim/internal/cluster/apiserver/builtin/discovery.json. The source is the k8s.io/kubernetes module that go.mod
# requires, which contains the responses of a server with all features enabled. Only versions
# without "alpha" or "beta" are kept, since only those are served by default.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
recorded=$(go list -m -f '{{.Dir}}' k8s.io/kubernetes)/api/discovery
lists=("$recorded/api__v1.json")
while read -r version; do
  lists+=("$recorded/apis__${version/\//__}.json")
done < <(jq -r '.groups[].versions[].groupVersion | select(test("/v[0-9]+$"))' "$recorded/apis.json")
# One kind per line keeps the diff of a Kubernetes upgrade readable.
jq -s 'map({groupVersion, resources: [.resources[] | del(.storageVersionHash)]})' "${lists[@]}" |
  jq -r '"[" + (map("{\"groupVersion\":" + (.groupVersion | tojson) + ",\"resources\":[\n" +
    (.resources | map(tojson) | join(",\n")) + "\n]}") | join(",\n")) + "]"' >sim/internal/cluster/apiserver/builtin/discovery.json

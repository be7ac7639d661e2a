#!/usr/bin/env bash
# Prints the packages that `make test-race` runs with the race detector: those whose code or tests start
# a goroutine. It leaves out those that import the API server, Kubernetes' controllers or the types of all
# API groups, which would take up to a quarter of an hour to compile again.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

module=$(go list -m)
go list -test -f '{{.ImportPath}} {{join .Deps " "}}' ./... | grep -vE ' k8s.io/(kubernetes|apiserver|client-go/kubernetes)/' | sed -n 's/\.test .*//p' |
  while read -r package; do
    if grep -qE '^\s*go [a-zA-Z_][a-zA-Z0-9_.]*\(|\.Go\(|\.Parallel\(\)|\.AfterFunc\(' ".${package#"$module"}"/*.go; then
      echo "$package"
    fi
  done

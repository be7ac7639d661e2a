#!/usr/bin/env bash
# Searches a bundle with the Jobs of kubernetes-job.yaml, in the current namespace of kubectl. Set their image first,
# and write the bundle with that version of vmreplay: GOOS=linux GOARCH=amd64 vmreplay bundle
#
# usage: kubernetes-search.sh BUNDLE
# Exit codes: 0 nothing was found, 1 the merge failed, as it does for a finding, 2 the search could not finish.
#
# Afterwards, "kubectl cp vmreplay-volume:/search/found found" fetches the findings. Before the next search, delete the
# objects of both manifests with "kubectl delete -f".
set -euo pipefail
here=$(dirname "${BASH_SOURCE[0]}")

die() { echo "kubernetes-search.sh: $*" >&2; exit 2; }
must() { "$@" || die "this failed: $*"; }

# completes JOB waits until the Job has ended, and fails if the Job did. kubectl wait would wait for one outcome only.
completes() {
  local conditions
  while true; do
    conditions=$(must kubectl get "job/$1" --output 'jsonpath={.status.conditions[?(@.status=="True")].type}') || exit
    case " $conditions " in
      *" Complete "*) return 0 ;;
      *" Failed "*) return 1 ;;
    esac
    sleep 10
  done
}

[[ $# == 1 && -f $1 ]] || die "expected the file of a bundle as the only argument"
must kubectl apply -f "$here/kubernetes-volume.yaml"
kubectl wait --for=condition=ready --timeout=5m pod/vmreplay-volume ||
  die "the volume is not mounted, or the user 65532 cannot write it: see kubectl describe pod/vmreplay-volume"
must kubectl cp "$1" vmreplay-volume:/search/operator.bundle
must kubectl apply -f "$here/kubernetes-job.yaml"
completes vmreplay-shards || die "a shard failed: see kubectl logs --selector job-name=vmreplay-shards --prefix"

must kubectl patch job/vmreplay-merge --patch '{"spec": {"suspend": false}}'
status=0
completes vmreplay-merge || status=1
must kubectl logs job/vmreplay-merge
exit "$status"

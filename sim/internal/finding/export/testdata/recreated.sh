#!/usr/bin/env bash
# Expected: ConfigMap shop is not created again.
#
# Run this on a test cluster in which the operator watches all namespaces.
# Exit codes: 0 the bug is fixed, 1 it is there, 2 a step failed or the operator did not react.
set -u
trap 'exit 2' ERR
context=$(kubectl config current-context)
echo "Using the context $context, and a new namespace: repro-0f4745"
[[ ${TIMEOUT:-0} =~ ^(0|[1-9][0-9]*)$ ]] || { echo "TIMEOUT: expected a number of seconds, found $TIMEOUT"; exit 2; }
[[ ! -t 0 ]] || read -rp 'Press Enter to start, or Ctrl-C to stop. '
k() { kubectl --context "$context" "$@"; }

# holds SECONDS NAMESPACE OBJECT JSONPATH =|!= VALUE waits until the comparison has been true for that long.
holds() {
  local found since=$SECONDS end=$((SECONDS + $1 + ${TIMEOUT:-65}))
  while :; do
    found=$(k -n "$2" get "$3" --ignore-not-found -o "jsonpath=:$4") || exit 2
    [[ $found ]] || found=':(no object)'
    if ! test "$found" "$5" ":$6"; then since=$SECONDS; elif ((SECONDS - since >= $1)); then return; fi
    ((SECONDS < end)) || { printf '%s %s: expected %s "%s", found "%s"\n' "$3" "$4" "$5" "$6" "${found#:}"; return 1; }
    sleep 1
  done
}

cleanup() {
  k -n repro-0f4745 patch sites.example.com/shop --type json -p '[{"op":"test","path":"/metadata/finalizers/0","value":"example.com/hold"},{"op":"remove","path":"/metadata/finalizers/0"}]' 2>/dev/null || true
  k delete namespace "$@" --ignore-not-found --timeout=2m || echo "Not cleaned up: $*"
}
k create namespace repro-0f4745
trap 'cleanup repro-0f4745' EXIT

k create -f - <<'EOF'
apiVersion: example.com/v1
kind: Site
metadata:
  finalizers:
  - example.com/hold
  name: shop
  namespace: repro-0f4745
spec: {}
EOF
holds 0 repro-0f4745 configmaps/shop '{.metadata.name}' = shop
sleep 5
# The finalizer example.com/hold keeps the owner, as a foreground deletion does. The next steps delete its
# children, as the garbage collector does.
k -n repro-0f4745 delete sites.example.com/shop --ignore-not-found --wait=false
sleep 5
k -n repro-0f4745 delete configmaps/shop --ignore-not-found --wait=false

holds 5 repro-0f4745 configmaps/shop '{.metadata.name}' = '(no object)' ||
  { echo 'FAIL: the bug is there'; exit 1; }
echo 'PASS: the bug is fixed'

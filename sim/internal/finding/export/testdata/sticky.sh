#!/usr/bin/env bash
# The user removes an annotation.
# Expected: ConfigMap shop has no metadata.annotations.example.com/tier.
#
# Run this on a test cluster in which the operator watches all namespaces.
# Exit codes: 0 the bug is fixed, 1 it is there, 2 a step failed or the operator did not react.
set -u
trap 'exit 2' ERR
context=$(kubectl config current-context)
echo "Using the context $context, and a new namespace: repro-f29314"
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

# To reject the input is a fix too, if the schema or one of the operator's webhooks or policies does it.
or_rejected() {
  local out own='' by="(admission webhook \"|ValidatingAdmissionPolicy ')([^\"']+)"
  out=$("$@" 2>&1) && echo "$out" && return
  echo "$out"
  [[ $out != *'denied the request: panic'* && $out != *'(InternalError)'* ]] || exit 2
  if [[ $out =~ $by ]]; then
    by=${BASH_REMATCH[2]}
    [[ " $own ${VALIDATOR:-} " == *" $by "* ]] || { echo "If $by belongs to the operator, set VALIDATOR to that name"; exit 2; }
  elif [[ $out != *' is invalid'* ]]; then
    exit 2
  fi
  echo 'PASS: the input is rejected'
  exit 0
}

cleanup() {
  k delete namespace "$@" --ignore-not-found --timeout=2m || echo "Not cleaned up: $*"
}
k create namespace repro-f29314
trap 'cleanup repro-f29314' EXIT

k create -f - <<'EOF'
apiVersion: example.com/v1
kind: Site
metadata:
  name: shop
  namespace: repro-f29314
spec:
  annotations:
    example.com/tier: gold
EOF
holds 0 repro-f29314 configmaps/shop '{.metadata.annotations.example\.com/tier}' = gold
sleep 5
or_rejected k -n repro-f29314 patch sites.example.com/shop --type merge -p '{"spec":{"annotations":null}}'

holds 5 repro-f29314 configmaps/shop '{.metadata.annotations.example\.com/tier}' = '' ||
  { echo 'FAIL: the bug is there'; exit 1; }
echo 'PASS: the bug is fixed'

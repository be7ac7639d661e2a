package export

import (
	"slices"

	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
)

// scriptRejection takes the names of the operator's validators. controller-runtime turns a webhook's panic into a
// denial, and a cluster may have policies that reject the input whatever the operator does.
const scriptRejection = `
# To reject the input is a fix too, if the schema or one of the operator's webhooks or policies does it.
or_rejected() {
  local out own=%s by="(admission webhook \"|ValidatingAdmissionPolicy ')([^\"']+)"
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
`

// validatorsOf returns the names of the admission webhooks and policies in the cluster of a run.
func validatorsOf(r recording) (names []string) {
	add := func(object map[string]any) {
		switch jsonobj.String(object, "kind") {
		case "ValidatingAdmissionPolicy":
			names = append(names, jsonobj.String(object, "metadata", "name"))
		case "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration":
			for _, hook := range jsonobj.Items(object, "webhooks") {
				names = append(names, jsonobj.String(hook, "name"))
			}
		}
	}
	for _, o := range r.Scenario.Given.Objects {
		add(o.Content)
	}
	for _, o := range r.ledger.Objects {
		add(o.Content())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

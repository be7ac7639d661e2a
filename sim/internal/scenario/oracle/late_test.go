package oracle_test

import (
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// The Secret and the Site name each other, so only the name of the event says which of them comes too late.
func TestLateDependency(t *testing.T) {
	const secret = "apply: {apiVersion: v1, kind: Secret, metadata: {name: token, namespace: shops}, type: shop, data: {token: YQ==}}"
	late := events(create("secretName: token"), "name: "+action.LateEvent+", "+secret)
	testHistories(t, []historyCase{
		{name: "it is noticed", events: late},
		{name: "it is missed", quirks: "gives-up", events: late, fails: "recovers: missing ConfigMap"},
	})
}

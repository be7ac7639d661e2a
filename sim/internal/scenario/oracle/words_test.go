package oracle_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// In each of these histories, a name or a phrase seems to excuse the mistake.

func TestASwitchExcusesOnlyWhatItCauses(t *testing.T) {
	resized := func(spec string) []string { return events(create("size: s, "+spec), edit("size: l")) }
	deleted := func(spec string) []string { return events(create("role: true, "+spec), remove("Site", "")) }
	const ignored, left = "path-independent: changed ConfigMap data", "cleans-up: extra ClusterRole"
	testHistories(t, []historyCase{
		{name: "something else is suspended", quirks: "creates-only", events: resized("backup: {suspend: true}"), fails: ignored},
		{name: "the child is paused", events: resized("pauseConfig: true"), exempt: oracle.KeptOnPurpose},
		{
			name: "another child is paused", quirks: "keeps-extra", events: events(create("size: s, extra: true, pauseConfig: true"), edit("size: l, extra: false")),
			fails: "path-independent: extra ConfigMap",
		},
		{name: "something else is preserved", quirks: "untidy", events: deleted("ingress: {preserveHost: true}"), fails: left},
		{name: "the finalizer of a protected object stays", quirks: "keeps-finalizer", events: deleted("protectedMode: true"), fails: "cleans-up: stuck Site metadata.finalizers"},
		{name: "a policy of any name keeps the role", events: deleted("policy: Leave"), exempt: oracle.KeptOnPurpose},
		{name: "no policy removes the role", quirks: "untidy", events: deleted("policy: Leave"), fails: left},
	})
}

func TestAWordInAStatusHidesNothing(t *testing.T) {
	resized := events(create("size: s"), edit("size: l"))
	const ignored = "path-independent: changed ConfigMap data"
	testHistories(t, []historyCase{
		{
			name: "a field that ends in time", quirks: "keeps-runtime", events: events(create("runtime: runc"), edit("runtime: kata")),
			fails: "path-independent: changed Site status.runtime",
		},
		{name: "the phase Failover", quirks: "creates-only fails-over", events: resized, fails: ignored},
		{name: "a condition that has always said manual", quirks: "creates-only manual", events: resized, fails: ignored},
		{name: "a condition asks for a restart", quirks: "creates-only asks-for-restart", events: resized, exempt: oracle.AwaitsUser},
	})
}

func TestAStrictCheckFailsInSpiteOfAnExcuse(t *testing.T) {
	for _, test := range []struct {
		check, quirks string
		events        []string
		want          string
	}{
		{"path-independent", "creates-only asks-for-restart", events(create("size: s"), edit("size: l")), "changed ConfigMap data"},
		{"input-stays", "defaults", events(create("port: 0")), "overwritten Site spec.port"},
		{"admitted-works", "demands-issuer", events(create("tls: {}")), "fails-for-ever Site"},
		{"status-is-true", "keeps-own-count", events(create("pod: zone-a"), "cordon: node-a", remove("Pod", "")), "may-miscount Site status.serving"},
	} {
		t.Run(test.check, func(t *testing.T) {
			lenient := only(test.check)
			if r := runTwice(t, load(t, scenarioText("", "", lenient, test.events...)), test.quirks, seeded); r.Red() {
				t.Errorf("expected an exemption without strict, found:\n%s", messagesOf(r))
			}
			r := runTwice(t, load(t, scenarioText("", "", strings.Replace(lenient, "}", ", strict: true}", 1), test.events...)), test.quirks, seeded)
			if got := verdictOf(r); got != test.check+": "+test.want || oracle.ExcuseFor(r, test.check).Needs == "" {
				t.Errorf("got %q with the excuse %q, want %q with an excuse:\n%s", got, oracle.ExcuseFor(r, test.check).Needs, test.want, messagesOf(r))
			}
		})
	}
}

package oracle_test

import (
	"strings"
	"testing"

	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
)

// only returns the checks that consist of one oracle.
func only(name string) string {
	keyword := ""
	for key := range oracle.Entry(name) {
		if key != "name" {
			keyword = key
		}
	}
	return "[{name: " + name + ", " + keyword + ": true}]"
}

func TestStatusIsTrue(t *testing.T) {
	running, edited := events(create("pod: zone-a")), events(create("size: s"), edit("size: l"))
	podsLost := events(create("pod: zone-a"), "cordon: node-a", remove("Pod", ""))
	testHistoriesWith(t, only("status-is-true"), []historyCase{
		{name: "a correct operator", quirks: "counts", events: append(events(podsLost[0], edit("size: l")), podsLost[1:]...)},
		{name: "a condition is listed twice", quirks: "twice", events: running, fails: "status-is-true: listed-twice Site status.conditions"},
		{name: "each member has its condition", quirks: "members", events: running},
		{name: "it stays ready", quirks: "stays-ready", events: podsLost, fails: "status-is-true: falsely-ready Site status.conditions.status"},
		{name: "the pod comes back", quirks: "stays-ready", events: append(podsLost, "uncordon: node-a")},
		{name: "Ready has never been about the pods", quirks: "always-ready", events: podsLost},
		{name: "the next poll corrects it", quirks: "unwatched 2m", events: append(events(running[0], "name: a, mark: true"), podsLost[1:]...)},
		{name: "the count stays", quirks: "keeps-count", events: podsLost, fails: "status-is-true: miscounted Site status.readyReplicas"},
		{name: "a count with a name of its own", quirks: "own-count", events: podsLost},
		{name: "such a count stays at the only value that it has had", quirks: "keeps-own-count", events: podsLost, exempt: oracle.MayCountOtherwise},
		{name: "the conditions are a log", quirks: "logs-states", events: running, fails: "status-is-true: logged Site status.conditions"},
		{name: "the generation stays", quirks: "first-generation", events: edited, fails: "status-is-true: behind Site status.observedGeneration"},
		{name: "a paused object", quirks: "counts", events: events(edited[0], edit("paused: true"))},
		{name: "a failing reconcile", quirks: "counts logs", events: events(edited[0], edit("size: bad"))},
	})
}

func TestInputStays(t *testing.T) {
	testHistoriesWith(t, only("input-stays"), []historyCase{
		{name: "a correct operator", events: events(create(`cached: false, limit: 0, size: ""`))},
		{name: "false", quirks: "defaults", events: events(create("cached: false")), fails: "input-stays: overwritten Site spec.cached"},
		{name: "false in an edit", quirks: "defaults", events: events(create(""), edit("cached: false")), fails: "input-stays: overwritten Site spec.cached"},
		{name: "0 is the minimum", quirks: "defaults", events: events(create("limit: 0")), fails: "input-stays: overwritten Site spec.limit"},
		{name: "0 is documented", quirks: "defaults", events: events(create("ttl: 0")), fails: "input-stays: overwritten Site spec.ttl"},
		{name: "0 may ask for the default", quirks: "defaults", events: events(create("port: 0")), exempt: oracle.MayBeDefault},
		{name: "the user changes the value", events: events(create("cached: false"), edit("cached: true"))},
	})
}

// An operator that loses a value at creation treats an edited object correctly. That is no mistake in the edit, but a
// scenario that does not check the input must keep failing.
func TestLostInputIsNoReference(t *testing.T) {
	edited := events(create(""), edit("cached: false"))
	testHistoriesWith(t, allChecks+"\n  - {name: input-stays, inputStays: true}", []historyCase{
		{name: "the input is checked", quirks: "defaults at-first", events: edited, exempt: oracle.InvalidInput},
	})
	testHistories(t, []historyCase{
		{name: "the input is not checked", quirks: "defaults at-first", events: edited, fails: "path-independent: changed ConfigMap data"},
	})
}

func TestLeavesOthersAlone(t *testing.T) {
	two := events(create("readHost: alpha, extra: true"), createNamed("second", "readHost: omega"))
	rotation := patch("Secret", "shops/token", "data: {token: Yg==}")
	testHistoriesWith(t, only("leaves-others-alone"), []historyCase{
		{name: "its Secret is edited", events: events(token, create("secretName: token"), rotation, two[1]), exempt: oracle.EditedInput},
		{name: "another Secret is edited", quirks: "one-name unwatched", events: events(token, two[0], rotation, two[1]), fails: "leaves-others-alone: disturbed-by-peer ConfigMap data"},
		{name: "a correct operator", events: append(two, patch("Site", "shops/second", "spec: {size: l}"), "delete: {kind: Site, name: shops/second}")},
		{name: "generated values and shared objects", events: events(create("password: true, role: true, store: true"), createNamed("second", "password: true, role: true, store: true"))},
		{name: "both use one name", quirks: "one-name unwatched", events: two, fails: "leaves-others-alone: disturbed-by-peer ConfigMap data"},
		{name: "a child is deleted and comes back", quirks: "sweeps", events: two, fails: "leaves-others-alone: disturbed-by-peer ConfigMap"},
		{name: "it applies its own field", quirks: "applies", events: two[:1]},
		{name: "it applies what it has read", quirks: "applies-all", events: two[:1], fails: "leaves-others-alone: taken-over Site spec"},
		{
			name: "both write their namespace into one object", events: events(create("bound: shops"), createNamed("second", "bound: others")),
			fails: "leaves-others-alone: disturbed-by-peer ClusterRole metadata.labels",
		},
		{name: "each learns of the other", quirks: "lists-peers 15s", events: two},
	})
}

func TestAdmittedWorks(t *testing.T) {
	testHistoriesWith(t, only("admitted-works"), []historyCase{
		{name: "a correct operator", events: events(create("tls: {}"))},
		{name: "an empty block", quirks: "needs-issuer", events: events(create("tls: {}")), fails: "admitted-works: fails-for-ever Site"},
		{name: "the spec is corrected", quirks: "needs-issuer", events: events(create("tls: {}"), edit("tls: null"))},
		{name: "a reference is missing", events: events(create("secretName: token")), exempt: oracle.InvalidInput},
		{name: "the status refuses it", events: events(create("size: bad")), exempt: oracle.RefusedInStatus},
		{name: "the errors end", quirks: "backs-off", events: events(create("size: s"))},
	})
}

func TestFieldsHaveEffect(t *testing.T) {
	hosts := create("readHost: alpha, writeHost: omega, mirrors: [north, south]")
	testHistoriesWith(t, only("fields-have-effect"), []historyCase{
		{name: "a correct operator", events: events(hosts, edit("writeHost: other"))},
		{name: "an ignored field", events: events(hosts, edit("color: red")), fails: "fields-have-effect: ignored Site spec.color"},
		{
			name: "an ignored field of an operator that catches up at the edit", quirks: "unwatched",
			events: events(hosts, remove("ConfigMap", ""), edit("color: red")), fails: "fields-have-effect: ignored Site spec.color",
		},
		{name: "a used field of such an operator", quirks: "unwatched", events: events(hosts, remove("ConfigMap", ""), edit("writeHost: other"))},
		{name: "a field that counts at creation", quirks: "creates-only", events: events(create("size: s"), edit("size: l"))},
		{name: "a field that counts at deletion", events: events(create("role: true"), edit("keepRole: true"))},
		{name: "a value from another field", quirks: "one-host", events: events(hosts, edit("writeHost: other")), fails: "fields-have-effect: displaced Site spec.writeHost"},
		{
			name: "another field's value is there by chance", quirks: "names-writer",
			events: events(create("readHost: alpha, size: main"), edit("writeHost: other")), fails: "fields-have-effect: ignored Site spec.writeHost",
		},
		{name: "swapped values", quirks: "swaps", events: events(hosts), fails: "fields-have-effect: swapped Site spec.readHost"},
		{name: "only the first item", quirks: "one-mirror", events: events(hosts), fails: "fields-have-effect: one-item Site spec.mirrors"},
	})
}

func TestZeroArrives(t *testing.T) {
	testHistoriesWith(t, only("zero-arrives"), []historyCase{
		{name: "a correct operator", events: events(create("limit: 0, size: '7'"))},
		{name: "the child gets the default", quirks: "zero-is-unset", events: events(create("limit: 0")), fails: "zero-arrives: defaulted-zero ConfigMap data"},
	})
}

func TestLaterWorkFollows(t *testing.T) {
	exports := create(`exports: "* * * * *", target: alpha`)
	failure := patch("Job", "shops/export-100000", "spec: {activeDeadlineSeconds: 1}")
	for _, test := range []struct{ quirks, at, event, want string }{
		{"30s", "1100ms", failure, ""},
		{"30s stalls", "1100ms", failure, "later-work-follows: ends-schedule Job"},
		{"30s", "21s", edit("target: omega"), ""},
		{"30s remembers", "21s", edit("target: omega"), "later-work-follows: outdated-job Job spec.template.spec.containers.args"},
	} {
		text := strings.Replace(scenarioText("", "", only("later-work-follows"), exports, test.event), "at: 21s", "at: "+test.at, 1)
		if r := runTwice(t, load(t, text), test.quirks, seeded); verdictOf(r) != test.want || len(r.Failed()) > len(r.Violations) {
			t.Errorf("%s: got %q, want %q\n%s", test.quirks, verdictOf(r), test.want, messagesOf(r))
		}
	}
}

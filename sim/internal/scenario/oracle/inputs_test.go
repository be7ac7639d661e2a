package oracle_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/vmreplay/vmreplay/sim"
	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/oracle"
	"github.com/vmreplay/vmreplay/sim/internal/scenario/run/action"
)

// createWith is like create for a Site that has a finalizer of someone else.
func createWith(finalizer, spec string) string {
	return strings.Replace(create(spec), "namespace: shops", "namespace: shops, finalizers: ["+finalizer+"]", 1)
}

func createHeld(spec string) string { return createWith(action.ForeignFinalizer, spec) }

func release() string { return patch("Site", "shops/shop", "metadata: {finalizers: null}") }

func setStatus(kind, name, status string) string {
	return fmt.Sprintf("patch: {kind: %s, name: shops/%s, subresource: status, merge: {status: {%s}}}", kind, name, status)
}

// An error counts only in a second in which no write gets a 404. The quirk keeps-extra leaves out the deletion that would get one.
func TestRequestsAreValid(t *testing.T) {
	const wrongType, noVersion = "requests-are-valid: invalid-request Secret type", "requests-are-valid: invalid-request Site metadata.resourceVersion"
	typed := events(create("typed: true"))
	testHistoriesWith(t, only("requests-are-valid"), []historyCase{
		{name: "a correct operator", events: events(create("size: s"), edit("size: l"))},
		{name: "the error is ignored", events: typed, fails: wrongType, says: "the update of Secret typed fails without any fault: type: Invalid value"},
		{name: "the request succeeds later, beside a lasting error", quirks: "corrects unanswered keeps-extra", events: typed, fails: wrongType},
		{name: "no resourceVersion", quirks: "no-version", events: events(create("size: l")), fails: noVersion},
		{name: "no resourceVersion after an edit", quirks: "no-version", events: events(create("size: s"), edit("size: l")), fails: noVersion},
		{name: "an edit may be the reason", events: events(create(""), edit("typed: true"))},
		{name: "the rejection persists", quirks: "insists keeps-extra", events: typed},
		{name: "the status reports an error", quirks: "insists gives-up", events: typed},
		{name: "the operator keeps complaining", quirks: "complains 15s keeps-extra", events: typed},
		{name: "the object is replaced", quirks: "replaces", events: typed},
		{name: "a cache lags", events: typed, more: "informerDelays: [{process: operator, kind: Site, lag: 1s}]"},
	})
}

// Each run has a rejected request, so the verdict depends only on the circumstances.
func TestRejectionsThatProveNothing(t *testing.T) {
	text := func(events ...string) string { return scenarioText("", "", only("requests-are-valid"), events...) }
	typed := create("typed: true")
	for _, test := range []struct {
		name, quirks, scenario string
		faults                 []engine.Fault
		hasFields              bool
	}{
		{"a failed test of a JSON patch", "tests-size", text(create("size: l")), nil, false},
		{"a finalizer for a deleted object", "finalizes-late", text(createHeld(""), remove("Site", "")), nil, true},
		{"the user acts too soon", "", strings.Replace(text(typed, edit("size: l")), "at: 21s", "at: 5s", 1), nil, true},
		{"a fault", "", text(typed), []engine.Fault{{Point: "operator: create Secret shops/typed #1", Delay: time.Second}}, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := runTwice(t, load(t, test.scenario), test.quirks, sim.Options{Seed: 1, Schedule: test.faults})
			i := slices.IndexFunc(r.Trace.Steps, func(s engine.Step) bool { return s.Status() == http.StatusUnprocessableEntity })
			if i < 0 || r.Red() {
				t.Fatalf("want a rejected request (step %d) and no failure:\n%s", i, messagesOf(r))
			}
			if invalid := r.Trace.Steps[i].Invalid; (len(invalid) > 0) != test.hasFields {
				t.Errorf("got the invalid fields %v, want some: %t", invalid, test.hasFields)
			}
		})
	}
}

func TestFinishedWorkStays(t *testing.T) {
	const again, lost = "finished-work-stays: runs-again Site", "delete: {kind: Site, name: shops/task}"
	begun, succeeded := create("task: true"), setStatus("Site", "task", "phase: Succeeded")
	collected := events(begun, succeeded, lost)
	testHistoriesWith(t, only("finished-work-stays"), []historyCase{
		{name: "a correct operator", quirks: "10s", events: collected},
		{name: "after a success", quirks: "10s reruns", events: collected, fails: again, says: "creates Site task again, although Site shop had finished"},
		{name: "after a failure", quirks: "10s reruns", events: events(begun, setStatus("Site", "task", "phase: Failed"), lost), fails: again, says: "Site shop had failed"},
		{name: "an edit before the deletion", quirks: "10s reruns", events: events(begun, succeeded, edit("size: l"), lost), fails: again},
		{name: "an edit may ask for another run", quirks: "10s reruns", events: events(begun, succeeded, lost, edit("size: l"))},
		{name: "the owner has not ended", quirks: "10s reruns lasting", events: collected},
		{name: "the child has not ended", quirks: "10s reruns", events: events(begun, succeeded, remove("ConfigMap", ""))},
		{name: "the owner has a schedule", quirks: "10s reruns", events: events(create(`task: true, window: "0 3 * * *"`), succeeded, lost)},
	})
}

func TestTicksGiveWork(t *testing.T) {
	scheduled, short := create(`exports: "* * * * *", deadline: 60`), edit("deadline: 10")
	testHistoriesWith(t, only("ticks-give-work"), []historyCase{
		{name: "a correct operator", quirks: "1m", events: events(scheduled, short)},
		{
			name: "each tick is missed", quirks: "1m late", events: events(scheduled, short),
			fails: "ticks-give-work: gives-no-work Site spec.deadline", says: "no Job is created at any tick",
		},
		{name: "the status says why", quirks: "1m late says-missed", events: events(scheduled, short), exempt: oracle.RefusedInStatus},
		{name: "the work comes later", quirks: "1m late catches-up", events: events(scheduled, short)},
		{name: "there is no work without the edit either", quirks: "1m late", events: events(create(`exports: "* * * * *", deadline: 20`), short)},
		{name: "a switch is edited too", quirks: "1m late", events: events(scheduled, edit("deadline: 10, enabled: false"))},
		{name: "the schedule is edited too", quirks: "1m late", events: events(scheduled, edit(`deadline: 10, exports: "0 0 1 1 *"`))},
		{name: "0 may turn the work off", quirks: "1m late", events: events(scheduled, edit("deadline: 0"))},
		{name: "the object has no schedule", quirks: "1m late", events: events(create("exports: true, deadline: 60"), short)},
	})
}

func TestReferencedValuesArrive(t *testing.T) {
	const (
		volumes, image, tolerations = "volumes: [{name: certificates}], ", "image: nginx, ", "tolerations: [{key: dedicated}]"
		dropped                     = "referenced-values-arrive: dropped-list Site spec.runtime.volumes"
	)
	base := func(runtime string) string { return createNamed("base", "external: true, runtime: {"+runtime+"}") }
	full, derived := base(volumes+image+tolerations), create("base: base")
	testHistoriesWith(t, only("referenced-values-arrive"), []historyCase{
		{name: "the operator adds its own item", events: events(full, derived)},
		{
			name: "the operator replaces the items", quirks: "own-volumes", events: events(full, derived), fails: dropped,
			says: "Site worker takes the other values of Site base, but its spec.runtime.volumes has no item of spec.runtime.volumes",
		},
		{name: "only another child has the items", quirks: "own-volumes twin", events: events(base(volumes+image), derived), fails: dropped},
		{name: "nothing shows that the block is copied", quirks: "own-volumes", events: events(base(volumes+image), derived)},
		{name: "the child takes only a part of the block", quirks: "own-volumes no-tolerations twin", events: events(full, derived)},
		{name: "the child has no such list", quirks: "no-volumes", events: events(full, derived)},
		{name: "the item is too short to trace", quirks: "own-volumes", events: events(base("volumes: [{name: tls}], "+tolerations), derived)},
		{name: "the other value may come from the referring object", quirks: "own-volumes", events: events(full, create("base: base, pool: dedicated"))},
		{
			name:   "the referenced object is read once",
			events: events(full, derived, patch("Site", "shops/base", "spec: {runtime: {volumes: [{name: licences}]}}")),
		},
	})
}

func TestRespectsOwnersOfObjects(t *testing.T) {
	const taken = "respects-owners: taken-object ConfigMap metadata.ownerReferences"
	owner := func(name string) string {
		return "apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: " + name + ", uid: " + name + "}"
	}
	// The operator wants the ConfigMap shop-extra if spec.extra is true, and deletes it otherwise.
	occupy := func(owner, metadata string) string {
		return fmt.Sprintf("apply: {apiVersion: v1, kind: ConfigMap, metadata: {name: shop-extra, namespace: shops, ownerReferences: "+
			"[{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, name: %s, uid: %[1]s, controller: true}], %s}}", owner, metadata)
	}
	occupied, wanted := occupy(action.OtherOwner, ""), create("extra: true")
	all := []historyCase{
		{name: "the owner stays", events: events(occupied, wanted)},
		{name: "the object is adopted", quirks: "adopts", events: events(occupied, wanted), fails: taken, says: "ConfigMap shop-extra had another controller"},
		{name: "the object is deleted", events: events(occupied, create("")), fails: taken},
		{name: "a finalizer delays the deletion", events: events(occupy(action.OtherOwner, "finalizers: [example.com/backup]"), create("")), fails: taken},
		{name: "the owner may be the operator's own", quirks: "adopts", events: events(occupy("unknown", ""), wanted)},
		{name: "the user removes the owner", quirks: "adopts", events: events(occupied, patch("ConfigMap", "shops/shop-extra", "metadata: {ownerReferences: null}"), wanted)},
		{name: "the user deletes the object", events: events(occupied, "delete: {kind: ConfigMap, name: shops/shop-extra}", wanted)},
	}
	for i := range all {
		all[i].given = "objects: [{" + owner(action.OtherOwner) + "}, {" + owner("unknown") + "}]"
	}
	testHistoriesWith(t, only("respects-owners"), all)
}

func TestRespectsOwnersOfFinalizers(t *testing.T) {
	const taken = "respects-owners: taken-finalizer Site metadata.finalizers"
	held, deleted := createHeld("role: true"), remove("Site", "")
	testHistoriesWith(t, only("respects-owners"), []historyCase{
		{name: "the operator removes its own", events: events(held, deleted)},
		{name: "the operator replaces the list", quirks: "replaces-finalizers", events: events(held), fails: taken, says: "Site shop can disappear before that controller has cleaned up"},
		{name: "the operator clears the list at the deletion", quirks: "clears-finalizers", events: events(held, deleted), fails: taken},
		{name: "the finalizer may be the operator's own", quirks: "clears-finalizers", events: events(createWith("example.com/legacy", "role: true"), deleted)},
		{name: "its controller removes it before the deletion", events: events(held, release(), deleted)},
		{name: "its controller removes it last", events: events(held, deleted, release())},
	})
}

func TestResumption(t *testing.T) {
	const resumed = "cleans-up: recreated Node spec.taints.effect"
	held, deleted := createHeld("taint: true"), remove("Site", "")
	testHistoriesWith(t, only("cleans-up"), []historyCase{
		{name: "a correct operator", quirks: "15s", events: events(held, deleted)},
		{name: "the taint comes back", quirks: "15s resumes", events: events(held, deleted), fails: resumed, says: "again after the operator has cleaned it up"},
		{name: "the taint outlives the object", quirks: "15s resumes", events: events(held, deleted, release()), fails: resumed},
		{name: "nothing keeps the object", quirks: "15s resumes", events: events(create("taint: true"), deleted)},
		{name: "the taint was never removed", quirks: "15s resumes untidy", events: events(held, deleted)},
		{name: "another object needs the taint", quirks: "15s", events: events(held, createNamed("second", "taint: true"), deleted)},
		{name: "the user sets the taint", events: events(held, deleted, patch("Node", "node-a", "spec: {taints: [{key: reserved, effect: PreferNoSchedule}]}"))},
	})
}

func TestStalePayload(t *testing.T) {
	const stale = "path-independent: changed Secret data"
	first, renamed := create("alias: alpha"), edit("alias: omega")
	testHistoriesWith(t, only(oracle.PathIndependent), []historyCase{
		{name: "the store is built again", events: events(first, renamed)},
		{name: "the store keeps the old name", quirks: "keeps-store", events: events(first, renamed), fails: stale, says: "has another data.store"},
		{name: "the store keeps the old length", quirks: "keeps-store", events: events(first, edit("alias: alpha.with.a.long.domain")), fails: stale},
		{name: "the edit is about something else", quirks: "keeps-store", events: events(first, edit("size: l"))},
		{name: "a random key keeps its length", events: events(create("alias: alpha, keyBytes: 32"), edit("keyBytes: 64"))},
	})
}

// In each history with the quirk sticky, a removed label stays. Only an exemption can keep the oracle from reporting that.
func TestFoldOfAWrittenStatus(t *testing.T) {
	const stays = "path-independent: extra ConfigMap metadata.labels"
	base, written := createNamed("base", "external: true"), setStatus("Site", "base", "address: db.example.com")
	edited := patch("Site", "shops/base", "spec: {size: l}")
	labelled := func(before ...string) []string {
		return append(before, create("base: base, labels: {team: a}"), edit("labels: null"))
	}
	const service = "apply: {apiVersion: v1, kind: Service, metadata: {name: front, namespace: shops}, spec: {type: LoadBalancer, ports: [{port: 80}]}}"
	testHistoriesWith(t, only(oracle.PathIndependent), []historyCase{
		{name: "the reference run gets the same status", events: labelled(base, written), says: "does not depend on the way to it"},
		{name: "the status lasts", quirks: "sticky", events: labelled(base, written), fails: stays},
		{name: "only the metadata are edited", quirks: "sticky", events: labelled(base, written, patch("Site", "shops/base", "metadata: {labels: {a: b}}")), fails: stays},
		{name: "the object is edited afterwards", quirks: "sticky", events: labelled(base, written, edited), exempt: oracle.Scripted},
		{name: "the object was edited before", quirks: "sticky", events: labelled(base, edited, written), exempt: oracle.Scripted},
		{name: "the object is replaced", quirks: "sticky", events: labelled(base, written, "delete: {kind: Site, name: shops/base}", base), exempt: oracle.Scripted},
		{
			name: "the kind is built in", quirks: "sticky", exempt: oracle.Scripted,
			events: labelled(base, service, setStatus("Service", "front", "loadBalancer: {ingress: [{hostname: front.example.com}]}")),
		},
	})
}

// The patch that removes the last finalizer is no edit, so the reference run does not create the object.
func TestFoldOfAFinalizerThatIsRemovedAfterADeletion(t *testing.T) {
	held, deleted := createHeld("role: true"), remove("Site", "")
	testHistories(t, []historyCase{
		{name: "a correct operator", events: events(held, deleted, release()), says: "path-independent: the end state does not depend on the way to it"},
		{name: "a role stays", quirks: "untidy", events: events(held, deleted, release()), fails: "cleans-up: extra ClusterRole"},
		{
			name: "the object is created again", quirks: "sticky", fails: "path-independent: extra ConfigMap metadata.labels",
			events: events(held, deleted, release(), create("role: true, labels: {team: a}"), edit("labels: null")),
		},
	})
}

package apiserver

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/recent"
)

// randomPod has a granular map, an atomic map and a keyed list.
func randomPod(t *testing.T, random *rand.Rand) map[string]any {
	t.Helper()
	pick := func(options ...string) string { return options[random.IntN(len(options))] }
	return decodedBody(t, fmt.Sprintf(
		`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","uid":"u"%s},"spec":{"nodeSelector":{"a":%q},"containers":[{"name":%q}]}}`,
		pick(``, `,"labels":{"a":"x"}`, `,"labels":{"a":"y"}`, `,"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{}"}`),
		pick("x", "y"), pick("x", "y")))
}

func TestShortcutsAgreeWithThePlainFieldManager(t *testing.T) {
	res := New(Options{}).catalog.byKind["Pod"]
	plain, err := res.newFieldManager(managerID{}, res.Rules.Code().Types(), noopConverter{})
	if err != nil {
		t.Fatal(err)
	}
	withoutClock := func(result, live map[string]any) map[string]any {
		return withManagedFields(result, datedEntries(managedEntriesOf(result), managedEntriesOf(live), "now"))
	}
	random := rand.New(rand.NewPCG(1, 1))
	byChange := map[fieldChange][]any{}
	live := randomPod(t, random)
	for step := range 600 {
		next := randomPod(t, random)
		w := managedWrite{by: managerID{manager: []string{"a", "kubectl"}[random.IntN(2)]}, intent: random.IntN(3) == 0, force: random.IntN(2) == 0}
		inputs := recent.Content([]any{live, next})
		want, wantErr := w.run(plain, unstructuredCopy(live), unstructuredCopy(next))
		got, err := res.managers.write(w, live, next)
		want = withoutClock(want, live)
		got = withoutClock(got, live)
		if (err == nil) != (wantErr == nil) || !equal(want, got) {
			t.Fatalf("step %d: errors %v and %v (-want +got):\n%s", step, wantErr, err, cmp.Diff(want, got))
		}
		if inputs != recent.Content([]any{live, next}) {
			t.Fatalf("step %d modified its input", step)
		}
		if string(encodeJSON(withFieldSetTexts(got))) != string(kind.AppendJSON(nil, want)) {
			t.Fatalf("step %d: the cached field sets change the encoding", step)
		}
		if !w.intent {
			key := fieldChange{by: w.by, entries: hashEntries(managedEntriesOf(live)), change: hashChange(live, next)}
			if earlier, known := byChange[key]; known && !equal(earlier, managedEntriesOf(want)) {
				t.Fatalf("step %d: one fieldChange has two results:\n%s", step, cmp.Diff(earlier, managedEntriesOf(want)))
			}
			byChange[key] = managedEntriesOf(want)
		}
		if err == nil {
			live = withUndatedEntries(got, managedEntriesOf(got))
		}
	}
}

func TestChangesAreTheSameUpToStringsOutsideLists(t *testing.T) {
	seen := map[recent.Hash]int{}
	for class, changes := range [][][2]string{
		{{`{}`, `{"a":"x"}`}, {`{}`, `{"a":"y"}`}},
		{{`{"a":"x"}`, `{}`}, {`{"a":"y"}`, `{}`}},
		{{`{"a":"x"}`, `{"a":"y"}`}, {`{"a":"y"}`, `{"a":"z"}`}},
		{{`{"a":"x"}`, `{"a":"x"}`}},
		{{`{}`, `{"b":"x"}`}},
		{{`{}`, `{"a":null}`}},
		{{`{}`, `{"a":{}}`}},
		{{`{}`, `{"a":["x"]}`}},
		{{`{}`, `{"a":["y"]}`}},
	} {
		for _, c := range changes {
			hash := hashChange(decodedBody(t, c[0]), decodedBody(t, c[1]))
			seen[hash] = class
			if len(seen) != class+1 {
				t.Fatalf("after %s: want %d different hashes, got %d", c, class+1, len(seen))
			}
		}
	}
}

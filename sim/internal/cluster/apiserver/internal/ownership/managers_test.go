package ownership

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/builtin"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/internal/jsonmap"
	"github.com/vmreplay/vmreplay/sim/internal/cluster/apiserver/kind"
	"github.com/vmreplay/vmreplay/sim/internal/util/memo"
)

// randomPod has a granular map, an atomic map and a keyed list.
func randomPod(t *testing.T, random *rand.Rand) map[string]any {
	t.Helper()
	pick := func(options ...string) string { return options[random.IntN(len(options))] }
	return parseObject(t, fmt.Sprintf(
		`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","uid":"u"%s},"spec":{"nodeSelector":{"a":%q},"containers":[{"name":%q}]}}`,
		pick(``, `,"labels":{"a":"x"}`, `,"labels":{"a":"y"}`, `,"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{}"}`),
		pick("x", "y"), pick("x", "y")))
}

func TestShortcutsAgreeWithThePlainFieldManager(t *testing.T) {
	managers := builtinManagers(t, "Pod")
	plain, err := managers.NewFieldManager(ManagerID{}, managers.res.Rules.Code().Types(), NoopConverter{})
	if err != nil {
		t.Fatal(err)
	}
	withoutClock := func(result, live map[string]any) map[string]any {
		return WithManagedFields(result, DatedEntries(EntriesOf(result), EntriesOf(live), "now"))
	}
	random := rand.New(rand.NewPCG(1, 1))
	byChange := map[fieldChange][]any{}
	live := randomPod(t, random)
	for step := range 600 {
		next := randomPod(t, random)
		w := ManagedWrite{By: ManagerID{Manager: []string{"a", "kubectl"}[random.IntN(2)]}, Intent: random.IntN(3) == 0, Force: random.IntN(2) == 0}
		inputs := memo.Content([]any{live, next})
		want, wantErr := w.Run(plain, UnstructuredCopy(live), UnstructuredCopy(next))
		got, err := managers.write(w, live, next)
		want = withoutClock(want, live)
		got = withoutClock(got, live)
		if (err == nil) != (wantErr == nil) || !jsonmap.Equal(want, got) {
			t.Fatalf("step %d: errors %v and %v (-want +got):\n%s", step, wantErr, err, cmp.Diff(want, got))
		}
		if inputs != memo.Content([]any{live, next}) {
			t.Fatalf("step %d modified its input", step)
		}
		if string(jsonmap.Encode(WithFieldSetTexts(got))) != string(kind.AppendJSON(nil, want)) {
			t.Fatalf("step %d: the cached field sets change the encoding", step)
		}
		if !w.Intent {
			key := fieldChange{by: w.By, entries: hashEntries(EntriesOf(live)), change: hashChange(live, next)}
			if earlier, known := byChange[key]; known && !jsonmap.Equal(earlier, EntriesOf(want)) {
				t.Fatalf("step %d: one fieldChange has two results:\n%s", step, cmp.Diff(earlier, EntriesOf(want)))
			}
			byChange[key] = EntriesOf(want)
		}
		if err == nil {
			live = WithUndatedEntries(got, EntriesOf(got))
		}
	}
}

func TestChangesAreTheSameUpToStringsOutsideLists(t *testing.T) {
	seen := map[memo.Hash]int{}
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
			hash := hashChange(parseObject(t, c[0]), parseObject(t, c[1]))
			seen[hash] = class
			if len(seen) != class+1 {
				t.Fatalf("after %s: want %d different hashes, got %d", c, class+1, len(seen))
			}
		}
	}
}

func TestFieldManagersShareResultsBetweenVersions(t *testing.T) {
	managers := builtinManagers(t, "ConfigMap")
	plain := parseObject(t, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"default"},"data":{"a":"1"}}`)
	changed := jsonmap.With(plain, "data", map[string]any{"a": "2"})
	apply, update := ManagedWrite{By: ManagerID{Manager: "operator"}, Intent: true}, ManagedWrite{By: ManagerID{Manager: "other"}}
	empty := parseObject(t, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"default","uid":"u"}}`)
	stored, err := managers.write(apply, empty, plain)
	if err != nil {
		t.Fatal(err)
	}
	var shared map[string]any
	for _, version := range []string{"7", "8"} {
		live := withVersion(stored, version)
		for _, c := range []struct {
			write ManagedWrite
			next  map[string]any
		}{{apply, withVersion(changed, "7")}, {update, withVersion(changed, "7")}, {apply, changed}} {
			want, wantErr := managers.cached(c.write, live, c.next)
			got, err := managers.write(c.write, live, c.next)
			if err != nil || wantErr != nil {
				t.Fatal(err, wantErr)
			}
			isTime := func(p cmp.Path) bool { return p.Last().String() == `["time"]` } // the library reads the wall clock
			if diff := cmp.Diff(want, got, cmp.FilterPath(isTime, cmp.Ignore())); diff != "" {
				t.Errorf("%+v at version %s (-want +got):\n%s", c.write, version, diff)
			}
		}
		got, _ := managers.write(apply, live, changed)
		if shared != nil && !jsonmap.Identical(shared, got["data"]) {
			t.Error("want one result for both versions")
		}
		shared = jsonmap.Child(got, "data")
	}
}

func builtinManagers(t *testing.T, name string) *Managers {
	t.Helper()
	for _, r := range builtin.Resources() {
		if r.Kind == name {
			return New(&r, false, NoopConverter{})
		}
	}
	t.Fatalf("want the built-in kind %s, found none", name)
	return nil
}

func parseObject(t *testing.T, text string) map[string]any {
	t.Helper()
	content, err := jsonmap.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

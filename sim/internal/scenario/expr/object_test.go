package expr

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

func served(group string, versions ...string) []schema.GroupVersion {
	var all []schema.GroupVersion
	for _, v := range versions {
		all = append(all, schema.GroupVersion{Group: group, Version: v})
	}
	return all
}

var boxes = []Kind{
	{Name: "Box", Func: "box", Namespaced: true, Names: []string{"box", "boxes", "bx"}, Served: served("toys.example", "v2", "v1")},
	{Name: "Box.post.example", Namespaced: true, Names: []string{"box", "boxes"}, Served: served("post.example", "v1")},
	{Name: "Pod", Func: "pod", Namespaced: true, Names: []string{"pod", "pods", "po"}, Served: served("", "v1"), Standard: true},
	{Name: "Pod.sea.example", Namespaced: true, Names: []string{"pod", "pods"}, Served: served("sea.example", "v1")},
}

// TestCalled checks that kinds are resolved as kubectl resolves them.
func TestCalled(t *testing.T) {
	for name, want := range map[string]string{
		"Box": "Box.post.example, Box.toys.example", "bx": "Box.toys.example",
		"boxes.toys.example": "Box.toys.example", "Box.v1.toys.example": "Box.toys.example", "box.v3.toys.example": "",
		"pods": "Pod", "pods.v1.": "Pod", "po": "Pod", "Pod.sea.example": "Pod.sea.example", "nothing": "",
	} {
		if got := strings.Join(Fulls(Called(name, boxes)), ", "); got != want {
			t.Errorf("%s: want %q, got %q", name, want, got)
		}
	}
}

func TestObjectOfAnyKind(t *testing.T) {
	env, err := NewEnv(boxes)
	if err != nil {
		t.Fatal(err)
	}
	w := objects{"Box.post.example": {"default/b": named("default", "b", m{"spec": m{"size": int64(3)}})}}
	for _, source := range []string{
		`object("boxes.post.example", "default/b").spec.size == 3`,
		`object("boxes.post.example", "default/" + "b") != null`,
		`object("boxes.toys.example", "default/b") == null`,
		`objects("Box.post.example").size() == 1 && boxes().size() == 0`,
	} {
		p, err := env.Compile(source)
		if err != nil {
			t.Errorf("%s: %v", source, err)
			continue
		}
		if is, err := p.Eval(w); !is || err != nil {
			t.Errorf("%s: want true, got %v %v", source, is, err)
		}
	}
	for source, want := range map[string]string{
		`object("box", "default/b") == null`:        `1:8: "box" is the name of several kinds: expected one of Box.post.example, Box.toys.example`,
		`objects("bux").size() == 1`:                `1:9: unknown kind "bux"`,
		`object("boxes.toys.example", "b") == null`: `the key of a Box is "namespace/name"; found "b"`,
		`objects(string(1)) == []`:                  "the kind must be a string literal",
	} {
		if _, err := env.Compile(source); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", source, want, err)
		}
	}
}

// TestHiddenKinds checks that kinds with the same name get no function, and that the error shows
// how to read them.
func TestHiddenKinds(t *testing.T) {
	kind := func(group string) Kind {
		return Kind{Name: "House." + group, Kind: "House", Names: []string{"house", "houses"}, Served: []schema.GroupVersion{{Group: group, Version: "v1"}}}
	}
	env, err := newEnv([]Kind{kind("own.example"), kind("other.example")})
	if err != nil {
		t.Fatal(err)
	}
	want := `1:7: unknown name "houses": write objects("House.other.example") or objects("House.own.example")`
	if _, err := env.Compile("houses().size() == 0"); err == nil || err.Error() != want {
		t.Errorf("want %s, got %v", want, err)
	}
}

func TestTheNameOfAKindPrecedesAShortName(t *testing.T) {
	kinds := []Kind{
		{Name: "IPAddress", Kind: "IPAddress", Names: []string{"ipaddress", "ip"}, Served: served("networking.k8s.io", "v1"), Standard: true},
		{Name: "IP", Kind: "IP", Names: []string{"ip", "ips"}, Served: served("net.example", "v1")},
	}
	for name, want := range map[string]string{"IP": "IP", "ip": "IP", "ip.networking.k8s.io": "IPAddress"} {
		if got := Called(name, kinds); len(got) != 1 || got[0].Name != want {
			t.Errorf("%s: want %s, got %q", name, want, Fulls(got))
		}
	}
	if got := Called("IP", kinds[:1]); len(got) != 1 {
		t.Errorf("want IPAddress by its short name, got %q", Fulls(got))
	}
}

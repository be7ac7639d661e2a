package expr

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCompileErrors(t *testing.T) {
	tests := []struct {
		name   string
		source string
		want   Error
	}{
		{"unknown function", `widgit("default/blue") == null`, Error{1, 7, `unknown name "widgit"`, "widget"}},
		{"unknown list", `pds() == []`, Error{1, 4, `unknown name "pds"`, "pods"}},
		{"unknown method", `"a".startWith("b")`, Error{1, 14, `unknown name "startWith"`, "startsWith"}},
		{"nothing near", `kubernetes() == 1`, Error{1, 11, `unknown name "kubernetes"`, ""}},
		{"function without a call", `pod == null`, Error{1, 1, `pod is a function: write pod("namespace/name")`, ""}},
		{"list function without a call", `pods == null`, Error{1, 1, `pods is a function: write pods()`, ""}},
		{"no key", `pod() == null`, Error{1, 4, `expected pod("namespace/name"), found pod()`, ""}},
		{"key of another type", `node(1) == null`, Error{1, 5, `expected node("name"), found node(int)`, ""}},
		{"key without namespace", `pod("x") == null`, Error{1, 5, `the key of a Pod is "namespace/name"; found "x"`, ""}},
		{"key with namespace", `node("a/b") == null`, Error{1, 6, `the key of a Node is "name"; found "a/b"`, ""}},
		{"empty name", `pod("a/") == null`, Error{1, 5, `the key of a Pod is "namespace/name"; found "a/"`, ""}},
		{"type error", `1 < "a"`, Error{1, 3, `< cannot be applied to (int, string)`, ""}},
		{"type error in the second line", "true &&\n  1 < \"a\"", Error{2, 5, `< cannot be applied to (int, string)`, ""}},
		{"not a boolean", `pods().size()`, Error{1, 1, `expected a boolean expression, found one of type int`, ""}},
		{"nothing", "  ", Error{1, 3, `expected an expression, found nothing`, ""}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := testEnv(t).Compile(tt.source)
			var got *Error
			if !errors.As(err, &got) {
				t.Fatalf("Compile(%q) gives %v, want an *Error", tt.source, err)
			}
			if diff := cmp.Diff(tt.want, *got); diff != "" {
				t.Errorf("Compile(%q) (-want +got):\n%s", tt.source, diff)
			}
		})
	}
}

func TestCompileSyntaxErrorHasAPosition(t *testing.T) {
	_, err := testEnv(t).Compile("pod(\"a/b\") ==\n == null")
	var got *Error
	if !errors.As(err, &got) {
		t.Fatalf("got %v, want an *Error", err)
	}
	if got.Line != 2 || got.Column != 2 || !strings.HasPrefix(got.Message, "syntax error: ") {
		t.Errorf("got %v, want a syntax error at 2:2", got)
	}
}

func TestErrorText(t *testing.T) {
	err := &Error{2, 5, `unknown name "widgit"`, "widget"}
	if got, want := err.Error(), `2:5: unknown name "widgit"; did you mean "widget"?`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNewEnv(t *testing.T) {
	tests := []struct {
		name  string
		kinds []Kind
		want  string
	}{
		{"two kinds with one function", []Kind{{Name: "Pod", Func: "pod"}, {Name: "PodX", Func: "pod"}}, "both claim the function pod"},
		{"a plural taken", []Kind{{Name: "Pod", Func: "pod"}, {Name: "Pods", Func: "pods"}}, "both claim the function pods"},
		{"a function of CEL", []Kind{{Name: "Size", Func: "size"}}, "size is a function of CEL itself"},
		{"no name", []Kind{{Name: "X", Func: "a-b"}}, `the function "a-b" is not a valid CEL name`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := NewEnv(tt.kinds)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %q", err, tt.want)
			}
		})
	}
}

func TestNewEnvIsSharedWhateverTheOrder(t *testing.T) {
	a, err := NewEnv([]Kind{{Name: "Pod", Func: "pod"}, {Name: "Node", Func: "node"}})
	if err != nil {
		t.Fatal(err)
	}
	b, err := NewEnv([]Kind{{Name: "Node", Func: "node"}, {Name: "Pod", Func: "pod"}})
	if err != nil {
		t.Fatal(err)
	}
	if a != b {
		t.Error("the same kinds gave two environments")
	}
}

func TestPlural(t *testing.T) {
	tests := []struct{ name, want string }{
		{"pod", "pods"}, {"policy", "policies"}, {"gateway", "gateways"}, {"ingress", "ingresses"}, {"box", "boxes"}, {"y", "ys"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Plural(tt.name); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

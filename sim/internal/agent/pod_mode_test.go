package agent

import (
	"reflect"
	"strings"
	"testing"
)

func TestInMode(t *testing.T) {
	pod := Pod{Args: []string{"run"}, Env: map[string]string{"A": "1", "B": "1"}}
	_, text, _ := strings.Cut((&Mode{Args: []string{"--gears"}, Env: map[string]string{"B": "2"}}).Variable(), "=")
	want := Pod{Args: []string{"run", "--gears"}, Env: map[string]string{"A": "1", "B": "2"}}
	if got := pod.inMode(text); !reflect.DeepEqual(got, want) {
		t.Errorf("want %+v, got %+v", want, got)
	}
	if got := pod.inMode(""); len(got.Args) != 1 || got.Env["B"] != "1" {
		t.Errorf("want the pod unchanged without a mode, got %+v", got)
	}
}

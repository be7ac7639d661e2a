package agent

import (
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

func TestGivenPod(t *testing.T) {
	want := Pod{Args: []string{"-a"}, Env: map[string]string{"A": "b"}, Namespace: "n", Files: map[string]string{"/a/b": "no text: \xff\x00"}, Services: map[string]string{"a:1": "2"}}
	text, err := MarshalPod(want)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "pod")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(EnvPod, file)
	if got := GivenPod(); !reflect.DeepEqual(got, want) {
		t.Errorf("want %+v, got %+v", want, got)
	}
}

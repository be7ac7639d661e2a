package kubeversion

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{"1.34": "1.34", "v1.35.2": "1.35", "1.36.x": "1.36", "1.37": "1.37"} {
		if got, err := Parse(text); err != nil || got.String() != want {
			t.Errorf("%q: want %s, got %s and %v", text, want, got, err)
		}
	}
	for _, text := range []string{"", "1.33", "1.38", "1.340", "1.4", "2.34", "0.34", "34", "latest", "1.34 ", "1.34.1.1"} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), "1.34 to 1.37") {
			t.Errorf("%q: want an error with the range, got %v", text, err)
		}
	}
}

func TestExplicit(t *testing.T) {
	for _, test := range []struct{ flag, key, want string }{
		{"1.37", "1.35", "Kubernetes 1.37 (from --kubernetes)"},
		{"", "1.35", "Kubernetes 1.35 (from vmreplay.yaml)"},
		{"", "", "Kubernetes 1.37 (the default)"},
	} {
		if got, err := Explicit(test.flag, test.key); err != nil || got.String() != test.want {
			t.Errorf("%+v: got %s and %v", test, got, err)
		}
	}
	if _, err := Explicit("1.30", "1.35"); err == nil || !strings.HasPrefix(err.Error(), "--kubernetes: ") {
		t.Errorf("want an error that names the flag, got %v", err)
	}
}

func TestChoiceAsJSON(t *testing.T) {
	const text = `{"version":"1.34","source":"variable","wanted":"1.31"}`
	var choice VersionChoice
	if err := json.Unmarshal([]byte(text), &choice); err != nil {
		t.Fatal(err)
	}
	if want := "Kubernetes 1.34 (the nearest to 1.31 from ENVTEST_K8S_VERSION: vmreplay emulates 1.34 to 1.37)"; choice.String() != want {
		t.Errorf("want %s, got %s", want, choice)
	}
	if got, err := json.Marshal(choice); err != nil || string(got) != text {
		t.Errorf("want %s, got %s and %v", text, got, err)
	}
}

func TestInfer(t *testing.T) {
	packageOf := func(goMod string) string {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module m\n"+goMod), 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, "internal", "controller")
	}
	const requirement = "require k8s.io/api v0.36.1\n"
	env := strings.Fields
	for _, test := range []struct {
		hints  EnvtestHints
		minor  int
		source VersionSource
		wanted string
	}{
		{EnvtestHints{}, 37, "", ""},
		{EnvtestHints{Args: []string{"--emulated-version=kube=1.35"}, DownloadVersion: "v1.36.0"}, 35, FromEmulatedVersion, ""},
		{EnvtestHints{DownloadVersion: "v1.36.0", Binary: "1.34.1/kube-apiserver"}, 36, FromDownload, ""},
		{EnvtestHints{DownloadVersion: "latest", Dir: packageOf(requirement)}, 37, FromDownload, ""},
		{EnvtestHints{Binary: "../bin/k8s/1.35.0-linux-amd64/kube-apiserver", Env: env("KUBEBUILDER_ASSETS=/1.34")}, 35, FromAssets, ""},
		{EnvtestHints{Env: env("TEST_ASSET_KUBE_APISERVER=/k8s-v1.36/bin/server KUBEBUILDER_ASSETS=/1.34")}, 36, FromAssets, ""},
		{EnvtestHints{Env: env("KUBEBUILDER_ASSETS=/assets-1.34/ ENVTEST_K8S_VERSION=1.36")}, 34, FromAssets, ""},
		{EnvtestHints{Env: env("KUBEBUILDER_ASSETS=/1.34/go1.26/bin ENVTEST_K8S_VERSION=1.35.x!")}, 35, FromVariable, ""},
		{EnvtestHints{Env: env("ENVTEST_K8S_VERSION=1.31.0"), Dir: packageOf(requirement)}, 34, FromVariable, "1.31"},
		{EnvtestHints{Env: env("ENVTEST_K8S_VERSION=1.35 ENVTEST_K8S_VERSION=1.40")}, 37, FromVariable, "1.40"},
		{EnvtestHints{Env: env("ENVTEST_K8S_VERSION="), Dir: packageOf(requirement)}, 36, FromModule, ""},
		{EnvtestHints{Dir: packageOf(requirement + "replace k8s.io/api => k8s.io/api v0.33.2")}, 34, FromModule, "1.33"},
		{EnvtestHints{Dir: packageOf(requirement + "replace k8s.io/api v0.35.0 => k8s.io/api v0.35.2")}, 36, FromModule, ""},
		{EnvtestHints{Dir: packageOf("require k8s.io/api v0.0.0\nreplace k8s.io/api => ./staging")}, 37, "", ""},
	} {
		want := VersionChoice{Version: Nearest(test.minor), Source: test.source, Wanted: test.wanted}
		if got := Infer(test.hints); got != want {
			t.Errorf("%+v: want %s, got %s", test.hints, want, got)
		}
	}
	const warning = `; ENVTEST_K8S_VERSION is ignored: expected a version such as 1.37, found "none"`
	unreadable := env("ENVTEST_K8S_VERSION=none")
	for want, hints := range map[string]EnvtestHints{
		"Kubernetes 1.37 (the default)" + warning:               {Env: unreadable},
		"Kubernetes 1.36 (from k8s.io/api in go.mod)" + warning: {Env: unreadable, Dir: packageOf(requirement)},
		"Kubernetes 1.35 (from DownloadBinaryAssetsVersion)":    {Env: unreadable, DownloadVersion: "1.35"},
	} {
		if got := Infer(hints).String(); got != want {
			t.Errorf("want %s, got %s", want, got)
		}
	}
}

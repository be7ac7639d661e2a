package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The tests with real servers are in sim/cmd/vmreplay/internal/conformance and hack/bats/confirm.bats.
func TestConfirmWithoutRealServers(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", t.TempDir())
	t.Setenv("KUBEBUILDER_ASSETS", "")
	for args, message := range map[string]string{
		"":                       "expected the ID of a finding, the path of a scenario, or --samples",
		"12345678 --kind Site":   "--kind applies only to --samples",
		"12345678 -- --zap":      "arguments for the operator apply only to --samples",
		"--samples --tree a":     "--tree applies only to a finding",
		"12345678 --settle 0s":   "expected durations above 0",
		"12345678":               "setup-envtest@latest use",
		"--samples no-such-path": "setup-envtest@latest use",
	} {
		expect(t, append([]string{"confirm"}, strings.Fields(args)...), exitBadInput, message)
	}

	assets := t.TempDir()
	for _, name := range []string{"etcd", "kube-apiserver"} {
		if err := os.WriteFile(filepath.Join(assets, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("KUBEBUILDER_ASSETS", assets)
	expect(t, []string{"confirm", "scenarios/ovn/target-pod-not-created.yaml", "--variant=none"}, exitInconclusive, "cannot be tried", "found a built-in model")
}

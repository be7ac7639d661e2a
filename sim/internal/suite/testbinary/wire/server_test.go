package wire

import (
	"strings"
	"testing"
)

func TestNormalizeFlags(t *testing.T) {
	for args, want := range map[string]string{
		"--emulated_version=1.35":           "--emulated-version=1.35",
		"--emulated_version 1.35 -v 5":      "--emulated-version=1.35 -v=5",
		"--profiling --cert_dir=a_b":        "--profiling --cert-dir=a_b",
		"--audit-log-path - --cert-dir a_b": "--audit-log-path=- --cert-dir=a_b",
		"stray --feature_gates A=true more": "--feature-gates=A=true",
	} {
		if got := strings.Join(NormalizeFlags(strings.Fields(args)), " "); got != want {
			t.Errorf("%s: want %s, got %s", args, want, got)
		}
	}
}

func TestTheLastSpellingOfAFlagCounts(t *testing.T) {
	if got := NormalizeFlags([]string{"--cert-dir=a", "--cert_dir", "b"}).Value("cert-dir"); got != "b" {
		t.Errorf("want b, got %q", got)
	}
}

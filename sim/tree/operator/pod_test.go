package operator

import (
	"strings"
	"testing"
)

// A flag that gets another value loses its own, wherever that stands, and nothing else.
func TestSparedArguments(t *testing.T) {
	for given, want := range map[string]string{
		"--metrics-bind-address=:8080 run":                                "--metrics-bind-address=0 run",
		"--metrics-bind-address :8080 --workers 2":                        "--metrics-bind-address=0 --workers 2",
		"-leader-elect run --diagnostics-address":                         "-leader-elect=false run --diagnostics-address=0",
		"--leader-elect true --name leader-election":                      "--leader-elect=false --name leader-election",
		"--leader-elect --metrics-bind-address :8080":                     "--leader-elect=false --metrics-bind-address=0",
		"--metrics-bind-address=:8443 -v -v --metrics-bind-address :8080": "--metrics-bind-address=0 -v -v",
	} {
		if got := strings.Join(spare(strings.Fields(given)), " "); got != want {
			t.Errorf("%s: want %s, got %s", given, want, got)
		}
	}
}

func TestUserArgsReplaceOverriddenFlags(t *testing.T) {
	got := withUserArgs([]string{"--leader-elect=false", "--watch=a"}, []string{"-leader-elect", "--watch=b"})
	if want := "--watch=a -leader-elect --watch=b"; strings.Join(got, " ") != want {
		t.Errorf("want %s, got %q", want, got)
	}
}

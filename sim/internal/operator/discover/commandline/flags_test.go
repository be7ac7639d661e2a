package commandline

import (
	"strings"
	"testing"
)

// An overridden flag appears once and loses its old value, also if that is a separate argument.
func TestOverrideFlags(t *testing.T) {
	for given, want := range map[string]string{
		"--metrics-bind-address=:8080 run":                                "--metrics-bind-address=0 run",
		"--metrics-bind-address :8080 --workers 2":                        "--metrics-bind-address=0 --workers 2",
		"-leader-elect run --diagnostics-address":                         "-leader-elect=false run --diagnostics-address=0",
		"--leader-elect true --name leader-election":                      "--leader-elect=false --name leader-election",
		"--leader-elect --metrics-bind-address :8080":                     "--leader-elect=false --metrics-bind-address=0",
		"--metrics-bind-address=:8443 -v -v --metrics-bind-address :8080": "--metrics-bind-address=0 -v -v",
	} {
		if got := strings.Join(OverrideFlags(strings.Fields(given)), " "); got != want {
			t.Errorf("%s: want %s, got %s", given, want, got)
		}
	}
}

func TestUserArgsReplaceOverriddenFlags(t *testing.T) {
	got := WithUserArgs([]string{"--leader-elect=false", "--watch=a"}, []string{"-leader-elect", "--watch=b"})
	if want := "--watch=a -leader-elect --watch=b"; strings.Join(got, " ") != want {
		t.Errorf("want %s, got %q", want, got)
	}
}

func TestElectionFlag(t *testing.T) {
	for args, want := range map[string][2]bool{
		"--metrics-bind-address=:8080":        {false, false},
		"--leader-elect --verbose":            {true, true},
		"--enable-leader-election false":      {false, true},
		"--leader-elect --leader-elect=false": {false, true},
	} {
		if on, set := ElectionFlag(strings.Fields(args)); [2]bool{on, set} != want {
			t.Errorf("%s: got on %v and set %v, want %v", args, on, set, want)
		}
	}
}

package commandline

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestRead(t *testing.T) {
	for _, c := range []struct {
		script string
		want   ScriptStart
	}{
		{`exec ./gears --port="${PORT:-80}" --zone=$ZONE "$@"`, ScriptStart{Line: []string{"./gears", "--port=80", "--zone=west", "run", "-v 2"}}},
		{"set -e\nulimit -n 9 && cd /app && gears $1", ScriptStart{Line: []string{"gears", "run"}}},
		{"shift\nexec gears \"$@\"\necho unreachable", ScriptStart{Line: []string{"gears", "-v 2"}}},
		{`exec "$@"`, ScriptStart{Line: []string{"run", "-v 2"}}},
		{`exec ${SET_BY_THE_IMAGE} $1`, ScriptStart{Line: []string{"", "run"}}},
		{"exec 2>&1\n: ${A:=1}\nflags=(-a $A)\nflags+=(-b)\nexec gears \"${flags[@]}\"", ScriptStart{Line: []string{"gears", "-a", "1", "-b"}}},
		{"export A=1 B=$(id)\nC=2\nZONE=east\nD=3 exec gears", ScriptStart{Line: []string{"gears"}, Exported: map[string]string{"A": "1", "D": "3", "ZONE": "east"}}},
		{"peer=$(hostname)\nexec gears --peer \"$peer\" --safe --id=`id` *", ScriptStart{Line: []string{"gears", "--safe", "*"}, Unknown: []string{"--peer", `"$peer"`, "--id=$(id)"}}},
		{"tls=no\nif [ -f /key ]; then tls=yes; fi\n[ -n \"$X\" ] && exec other\nexec gears --tls=$tls", ScriptStart{Line: []string{"gears"}, Unknown: []string{"--tls=$tls"}}},
	} {
		got, err := ReadStartScript(c.script, []string{"run", "-v 2"}, map[string]string{"ZONE": "west"})
		if err != nil {
			t.Errorf("%s: %v", c.script, err)
		} else if diff := cmp.Diff(c.want, *got, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.script, diff)
		}
	}
}

func TestReadSaysWhyItFindsNoProgram(t *testing.T) {
	for script, want := range map[string]string{
		"":                                  "found none",
		"gears &\nwait":                     "found none",
		"case $1 in a) exec gears;; esac":   "outside conditions",
		"echo\nif true; then exec gears \"": "syntax error at line 2",
	} {
		if _, err := ReadStartScript(script, nil, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, got %v", script, want, err)
		}
	}
}

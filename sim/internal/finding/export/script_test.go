package export

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/engine"
	"github.com/vmreplay/vmreplay/sim/internal/util/jsonobj"
	"github.com/vmreplay/vmreplay/sim/report"
)

// stubs replaces kubectl and the clock. kubectl logs its arguments, fails for the verb in REFUSES, and answers get with
// BEFORE until the first patch and with AFTER from then on.
const stubs = `sleep() { SECONDS=$((SECONDS + $1)); }
kubectl() {
  printf '%s\n' "$*" >>calls
  [[ " $* " == *" $REFUSES "* ]] && echo "$REFUSAL" >&2 && return 1
  case " $* " in
  ' config current-context ') echo "$CONTEXT" ;;
  *' create -f - '*) cat >manifest ;;
  *' patch '*) printf %s "${*: -1}" >patch ;;
  *' get '*) if [[ -e patch ]]; then printf %s "$AFTER"; else printf %s "$BEFORE"; fi ;;
  esac
}
`

// runScript returns the exit code and the output of a script, and a function that reads the files of the stubs.
func runScript(t *testing.T, script string, env ...string) (int, string, func(name string) string) {
	t.Helper()
	command := exec.Command("bash", "-c", stubs+script)
	command.Dir = t.TempDir()
	command.Env = append([]string{"PATH=" + os.Getenv("PATH"), "CONTEXT=test $(touch pwned)", "REFUSES=nothing", "BEFORE=", "AFTER="}, env...)
	out, err := command.CombinedOutput()
	if command.ProcessState == nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(command.Dir, "pwned")); err == nil {
		t.Error("the script has run a text as a command")
	}
	return command.ProcessState.ExitCode(), string(out), func(name string) string {
		text, _ := os.ReadFile(filepath.Join(command.Dir, name))
		return string(text)
	}
}

func TestExitCodesAndCleanUp(t *testing.T) {
	_, p := sticky.plan(t)
	script, _ := p.Script()
	for name, c := range map[string]struct {
		env     []string
		code    int
		says    string
		cleanUp bool
	}{
		"fixed":              {[]string{"BEFORE=:gold", "AFTER=:"}, 0, "PASS", true},
		"bug":                {[]string{"BEFORE=:gold", "AFTER=:gold"}, 1, `expected = "", found "gold"`, true},
		"child is gone":      {[]string{"BEFORE=:gold"}, 1, `found "(no object)"`, true},
		"no operator":        {nil, 2, `expected = "gold", found "(no object)"`, true},
		"no CRD":             {[]string{"REFUSES=-f", "REFUSAL=no matches for kind"}, 2, "no matches for kind", true},
		"cannot read":        {[]string{"REFUSES=get", "REFUSAL=forbidden"}, 2, "forbidden", true},
		"immutable":          {[]string{"BEFORE=:gold", "REFUSES=patch", `REFUSAL=The Site "shop" is invalid: immutable`}, 0, "PASS: the input is rejected", true},
		"webhook is down":    {[]string{"BEFORE=:gold", "REFUSES=patch", "REFUSAL=failed calling webhook"}, 2, "failed calling webhook", true},
		"cannot clean up":    {[]string{"BEFORE=:gold", "AFTER=:gold", "REFUSES=delete", "REFUSAL=timed out"}, 1, "Not cleaned up: repro-", true},
		"namespace exists":   {[]string{"REFUSES=namespace", "REFUSAL=already exists"}, 2, "already exists", false},
		"timeout in minutes": {[]string{"BEFORE=:gold", "AFTER=:gold", "TIMEOUT=5m"}, 2, "expected a number of seconds, found 5m", false},
		"no context":         {[]string{"REFUSES=current-context", "REFUSAL=not set"}, 2, "not set", false},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, read := runScript(t, script, c.env...)
			if code != c.code || !strings.Contains(out, c.says) || strings.Contains(read("calls"), "delete namespace "+p.namespaces[0]) != c.cleanUp {
				t.Errorf("expected %+v, found the code %d and:\n%s\n%s", c, code, out, read("calls"))
			}
			if name != "no context" && !strings.HasPrefix(out, "Using the context test $(touch pwned)") {
				t.Errorf("expected the context first, found:\n%s", out)
			}
		})
	}
}

func TestTextStaysText(t *testing.T) {
	var text string
	if err := yaml.Unmarshal([]byte(hostile), &text); err != nil {
		t.Fatal(err)
	}
	_, p := quoted.plan(t)
	const second = "$(touch pwned)\nEOF\n'"
	// The names of roles may have any character but a slash and a percent sign.
	role := object{ref: engine.Ref{Namespace: p.namespaces[0], Name: text}, resource: "roles", kind: "Role"}
	p.steps, p.claim = append(p.steps, step{verb: remove, probe: probe{object: role}}), text
	script, _ := p.Script()
	code, out, read := runScript(t, script, "BEFORE=:"+text, "AFTER=:"+second)
	if code != 0 || !strings.Contains(read("calls"), "delete roles/"+text+" --") {
		t.Errorf("expected a pass and the name as it is, found the code %d and:\n%s\n%s", code, out, read("calls"))
	}
	for file, want := range map[string]string{"manifest": text, "patch": second} {
		var content map[string]any
		if err := yaml.Unmarshal([]byte(read(file)), &content); err != nil || jsonobj.String(content, "spec", "data", "motd") != want {
			t.Errorf("%s: expected %q, found %v and %s", file, want, err, read(file))
		}
	}
	spec, err := p.Spec(Scaffold)
	if err != nil || report.Printable(script+spec) != script+spec {
		t.Errorf("expected Go, and no control characters, found %v and:\n%q\n%q", err, script, spec)
	}
	for _, text := range []string{text, second, "a\r\nb", "`\n", "\ufeff\n", "-n", "a=b ~ *", ""} {
		if back, err := strconv.Unquote(goString(text)); err != nil || back != text {
			t.Errorf("Go: expected %q, found %q and %v", text, back, err)
		}
		if _, out, _ := runScript(t, "printf '%s|' "+shellWord(text)); out != text+"|" {
			t.Errorf("bash: expected %q, found %q", text, out)
		}
	}
	plain := map[string]any{"kind": "ConfigMap", "data": map[string]any{"a": second}}
	create := step{verb: create, body: plain}
	if _, _, read := runScript(t, "k() { kubectl \"$@\"; }\n"+create.command()+"\n"); read("manifest") != manifestOf(plain) || !strings.HasPrefix(read("manifest"), "data:\n") {
		t.Errorf("expected the manifest as YAML, found %q", read("manifest"))
	}
}

package export

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vmreplay/vmreplay/sim/internal/engine"
	"github.com/vmreplay/vmreplay/sim/internal/engine/jsonobj"
	"github.com/vmreplay/vmreplay/sim/internal/finding/report"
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
	script, _ := p.Script(OwnNamespaces)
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
	script, _ := p.Script(OwnNamespaces)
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

// An outcome is the exit code and a part of the output that a script has with some variables.
type outcome struct {
	env  string
	code int
	says string
}

// expect runs a script after further stubs, and returns the calls of kubectl.
func (o outcome) expect(t *testing.T, more, script string) string {
	t.Helper()
	code, out, read := runScript(t, more+script, strings.Fields(o.env)...)
	if code != o.code || !strings.Contains(out, o.says) {
		t.Errorf("expected %+v, found the code %d and:\n%s", o, code, out)
	}
	return read("calls")
}

func scriptOf(t *testing.T, b bug) string {
	t.Helper()
	_, p := b.plan(t)
	script, err := p.Script(ClusterWide)
	if err != nil {
		t.Fatal(err)
	}
	return script
}

// overriding lets a case of the stub kubectl come before the usual ones. Each sleep takes ten times as long.
func overriding(cases string) string {
	return `eval "usual_$(declare -f kubectl)"
sleep() { SECONDS=$((SECONDS + 10 * $1)); }
kubectl() { case " $* " in ` + cases + ` *) usual_kubectl "$@" ;; esac; }
`
}

func TestAScriptFindsAPanicInTheLog(t *testing.T) {
	script := scriptOf(t, panics)
	// The operator logs LOGS once its object exists. An earlier panic is in the file.
	stub := "echo 'panic: earlier' >log\n" + overriding(`
		*' create -f - '*) echo "${LOGS//_/ } $(grep -o "${NAMES:-nothing}.*")" | tee new >>log ;;
		*' get pods '*) [[ $4 != system ]] || echo 'manager-0 proxy manager' ;;
		*' logs manager-0 -c manager --since='*' --previous ') [[ ${CRASHED-} && -e new ]] && echo 'panic: before the restart' ;;
		*' logs manager-0 -c manager --since='*) cat new 2>/dev/null || true ;;`)
	for name, o := range map[string]outcome{
		"recovered":         {"OPERATOR_LOG=log LOGS=Observed_a_panic BEFORE=:", 1, "Observed a panic"},
		"after a status":    {"OPERATOR_LOG=log LOGS=panic:_nil BEFORE=:ready", 1, "panic: nil"},
		"fixed":             {"OPERATOR_LOG=log LOGS= BEFORE=:ready", 0, "PASS"},
		"only logged":       {"OPERATOR_LOG=log LOGS= NAMES=repro- BEFORE=:", 0, "PASS"},
		"no operator":       {"OPERATOR_LOG=log LOGS= BEFORE=:", 2, "expected a status or a log line"},
		"no file":           {"OPERATOR_LOG=other", 2, "other"},
		"no source":         {"", 2, "set OPERATOR_NAMESPACE"},
		"in a pod":          {"OPERATOR_NAMESPACE=system LOGS=Observed_a_panic BEFORE=:", 1, "Observed a panic"},
		"before a restart":  {"OPERATOR_NAMESPACE=system LOGS= CRASHED=1 BEFORE=:ready", 1, "panic: before the restart"},
		"fixed in a pod":    {"OPERATOR_NAMESPACE=system LOGS= BEFORE=:ready", 0, "PASS"},
		"another namespace": {"OPERATOR_NAMESPACE=other", 2, "expected a pod with a log, found none in other"},
	} {
		t.Run(name, func(t *testing.T) { o.expect(t, stub, script) })
	}
}

func TestAScriptWaitsForTheEndOfALoop(t *testing.T) {
	script := scriptOf(t, loops)
	stub := overriding(`*resourceVersion*) echo ":$((SECONDS < UNTIL ? SECONDS : UNTIL))" ;; *'{.metadata.name}'*) [[ ! $BEFORE ]] || echo ":${6#*/}" ;;`)
	for name, o := range map[string]outcome{
		"loop":        {"BEFORE=:ready UNTIL=9999", 1, "expected no change for 5 s"},
		"late rest":   {"BEFORE=:ready UNTIL=30", 0, "PASS"},
		"no operator": {"UNTIL=0", 2, "(no object)"},
	} {
		t.Run(name, func(t *testing.T) { o.expect(t, stub, script) })
	}
}

func TestAClaimThatCannotGrowGivesNoVerdict(t *testing.T) {
	script := scriptOf(t, small)
	stub := overriding(`*phase*) echo :Bound ;; *storageClassName*) echo standard ;; *k8s.io/standard*) echo ":$EXPANDS" ;;`)
	for _, o := range []outcome{
		{"BEFORE=:1Gi AFTER=:1Gi EXPANDS=", 2, "allows expansion"}, {"BEFORE=:1Gi AFTER=:1Gi EXPANDS=true", 1, "FAIL"}, {"BEFORE=:1Gi AFTER=:2Gi EXPANDS=true", 0, "PASS"},
	} {
		o.expect(t, stub, script)
	}
}

func TestAScriptDeletesOnlyItsOwnClusterScopedObjects(t *testing.T) {
	b := sticky
	b.events = append([]string{role}, b.events...)
	script := scriptOf(t, b)
	// The role has the UID EARLIER before its creation, own until the patch, and LATER from then on.
	stub := overriding(`*metadata.uid*) if [[ -e patch ]]; then echo "$LATER"; elif [[ -e manifest ]]; then echo own; else echo "${EARLIER-}"; fi ;;`)
	for name, c := range map[string]struct {
		outcome
		creates, deletes bool
	}{
		"own":              {outcome{"BEFORE=:gold AFTER=: LATER=own", 0, "cluster-scoped objects: clusterroles.rbac.authorization.k8s.io/reader"}, true, true},
		"with the bug":     {outcome{"BEFORE=:gold AFTER=:gold LATER=own", 1, "FAIL"}, true, true},
		"existed":          {outcome{"EARLIER=other", 2, "Expected no clusterroles.rbac.authorization.k8s.io/reader, found one"}, false, false},
		"created by other": {outcome{"REFUSES=-f REFUSAL=exists uid1=own", 2, "exists"}, true, false},
		"replaced":         {outcome{"BEFORE=:gold AFTER=: LATER=other", 0, "PASS"}, true, false},
		"cannot clean up":  {outcome{"BEFORE=:gold AFTER=: LATER=own REFUSES=delete REFUSAL=late", 0, "Not cleaned up: clusterroles"}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			calls := c.expect(t, stub, script)
			if strings.Contains(calls, " create ") != c.creates || strings.Contains(calls, "delete clusterroles") != c.deletes {
				t.Errorf("expected %+v, found the calls:\n%s", c, calls)
			}
		})
	}
}

func TestAScriptWithoutANamespaceCleansUp(t *testing.T) {
	o := object{ref: engine.Ref{Name: "a b"}, kind: "Region", resource: "regions"}
	p := &ExportPlan{steps: []step{{verb: create, probe: probe{object: o}, body: map[string]any{"kind": o.kind}}}, expectation: expectation{want: exists(o)}}
	p.release = []step{{verb: mergePatch, probe: p.want, body: map[string]any{}}}
	script, _ := p.Script(ClusterWide)
	stub := overriding(`*metadata.uid*) [[ ! -e manifest ]] || echo own ;;`)
	if calls := (outcome{"", 1, "FAIL"}).expect(t, stub, script); !strings.Contains(calls, "patch regions/a b") || !strings.Contains(calls, "delete regions/a b") || strings.Contains(calls, "namespace") {
		t.Errorf("expected the release and the deletion of the object only, found:\n%s", calls)
	}
	if calls := (outcome{"REFUSES=-f REFUSAL=exists", 2, "exists"}).expect(t, stub, script); strings.Contains(calls, "regions/a b") {
		t.Errorf("expected no write after the failed creation, found:\n%s", calls)
	}
}

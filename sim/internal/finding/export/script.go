package export

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// scriptStart takes the commands that say where the script writes, and the timeout. The script keeps to what bash 3.2
// has, for macOS.
const scriptStart = `set -u
trap 'exit 2' ERR
context=$(kubectl config current-context)
%s
[[ ${TIMEOUT:-0} =~ ^(0|[1-9][0-9]*)$ ]] || { echo "TIMEOUT: expected a number of seconds, found $TIMEOUT"; exit 2; }
[[ ! -t 0 ]] || read -rp 'Press Enter to start, or Ctrl-C to stop. '
k() { kubectl --context "$context" "$@"; }

# holds SECONDS NAMESPACE OBJECT JSONPATH =|!= VALUE waits until the comparison has been true for that long.
holds() {
  local found since=$SECONDS end=$((SECONDS + $1 + ${TIMEOUT:-%d}))
  while :; do
    found=$(k -n "$2" get "$3" --ignore-not-found -o "jsonpath=:$4") || exit 2
    [[ $found ]] || found=':` + absent + `'
    if ! test "$found" "$5" ":$6"; then since=$SECONDS; elif ((SECONDS - since >= $1)); then return; fi
    ((SECONDS < end)) || { printf '%%s %%s: expected %%s "%%s", found "%%s"\n' "$3" "$4" "$5" "$6" "${found#:}"; return 1; }
    sleep 1
  done
}
`

// Script returns the plan as a bash script that needs only kubectl.
func (p *ExportPlan) Script(scope ScriptScope) (string, error) { return script{p}.text(scope) }

// A script writes a plan in bash.
type script struct{ *ExportPlan }

func (p script) text(scope ScriptScope) (string, error) {
	_, created := p.clusterScoped()
	if len(created) > 0 && scope != ClusterWide {
		return "", fmt.Errorf("a script works only in a namespace of its own, and %s is cluster-scoped: allow that with --cluster-scoped", created[0])
	}
	needs := []string{"Run this on a test cluster in which the operator watches all namespaces."}
	if p.crash != nil {
		needs = append(needs, "Set OPERATOR_NAMESPACE to the namespace of the operator's pod, or OPERATOR_LOG to a file with its output.")
	}
	announcement := `echo "Using the context $context"`
	if len(p.namespaces) > 0 {
		announcement = fmt.Sprintf(`echo "Using the context $context, and a new namespace: %s"`, strings.Join(p.namespaces, ", "))
	}
	if len(created) > 0 {
		announcement += "\necho 'The script creates and deletes these cluster-scoped objects:' " + targetsOf(created)
	}
	var b strings.Builder
	b.WriteString("#!/usr/bin/env bash\n" + comment("#", p.heading(append(needs,
		"Exit codes: 0 the bug is fixed, 1 it is there, 2 a step failed or the operator did not react.")...)...))
	fmt.Fprintf(&b, scriptStart, announcement, seconds(p.timeout))
	if slices.ContainsFunc(p.steps, func(s step) bool { return s.mayBeRejected }) {
		fmt.Fprintf(&b, scriptRejection, shellWord(strings.Join(p.validators, " ")))
	}
	helper, verdict := p.verdict()
	b.WriteString(helper)
	p.writeSetUp(&b)
	b.WriteString("\n")
	for _, s := range p.steps {
		if s.comment != "" {
			b.WriteString(comment("#", s.comment))
		}
		if s.mayBeRejected {
			b.WriteString("or_rejected ")
		}
		b.WriteString(s.command() + "\n")
		if variable := p.uidVariable(s.object); s.verb == create && variable != "" {
			fmt.Fprintf(&b, "%s=$(uid_of %s)\n", variable, s.target())
		}
	}
	b.WriteString("\n" + verdict + " ||\n  { echo 'FAIL: the bug is there'; exit 1; }\necho 'PASS: the bug is fixed'\n")
	return b.String(), nil
}

// verdict returns the commands that fail while the bug is there, and the function that they need besides holds.
func (p script) verdict() (helper, commands string) {
	switch commands = p.want.command(p.hold); {
	case p.crash != nil:
		return fmt.Sprintf(scriptLog, seconds(p.timeout)), p.survival()
	case p.loop != nil:
		return fmt.Sprintf(scriptRest, seconds(p.timeout)), p.rest()
	case p.otherwise != nil:
		return "", commands + " ||\n  TIMEOUT=0 " + p.otherwise.command(0)
	case p.needsExpansion:
		return "", p.expansionGuard() + commands
	}
	return "", commands
}

// target returns an object as an argument of kubectl. An object without a name stands for all of its kind.
func (o object) target() string {
	if o.ref.Name == "" {
		return shellWord(o.resource)
	}
	return shellWord(o.resource + "/" + o.ref.Name)
}

func seconds(d time.Duration) int { return int(d / time.Second) }

// command returns the step as a command of the script.
func (s step) command() string {
	k, target := "k -n "+shellWord(s.ref.Namespace), s.target()
	if s.ref.Namespace == "" {
		k = "k"
	}
	switch s.verb {
	case create:
		return "k create -f - <<'EOF'\n" + manifestOf(s.body) + "EOF"
	case mergePatch:
		return fmt.Sprintf("%s patch %s --type merge -p %s", k, target, shellWord(jsonOf(s.body)))
	case jsonPatch:
		return fmt.Sprintf("%s patch %s --type json -p %s", k, target, shellWord(jsonOf(s.body)))
	case await:
		return s.probe.command(0)
	case sleep:
		return fmt.Sprint("sleep ", seconds(s.pause))
	}
	if s.selector != "" {
		target = shellWord(s.resource) + " " + shellWord("--selector="+s.selector)
	}
	if s.propagation != "" {
		target += " --cascade=" + strings.ToLower(s.propagation)
	}
	if s.grace != nil && *s.grace == 0 {
		target += " --grace-period=0 --force"
	} else if s.grace != nil {
		target += fmt.Sprint(" --grace-period=", seconds(*s.grace))
	}
	return fmt.Sprintf("%s delete %s --ignore-not-found --wait=false", k, target)
}

// command returns the call that waits until the probe has been true for some time.
func (p probe) command(hold time.Duration) string {
	return fmt.Sprint("holds ", seconds(hold), " ", p.arguments())
}

// arguments returns the object and the comparison, as holds takes them.
func (p probe) arguments() string {
	operator := "="
	if p.not {
		operator = "!="
	}
	return strings.Join([]string{shellWord(p.ref.Namespace), p.target(), shellWord(p.path), operator, shellWord(p.value)}, " ")
}

package export

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// scriptStart takes the namespaces and the timeout. The script keeps to what bash 3.2 has, for macOS.
const scriptStart = `set -u
trap 'exit 2' ERR
context=$(kubectl config current-context)
echo "Using the context $context, and a new namespace: %s"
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

const scriptRejection = `
# To reject the input is a fix too.
or_rejected() {
  local out
  out=$("$@" 2>&1) && echo "$out" && return
  echo "$out"
  [[ $out == *' is invalid'* || $out == *'denied the request'* ]] && echo 'PASS: the input is rejected' && exit 0
  exit 2
}
`

// Script returns the plan as a bash script that needs only kubectl.
func (p *Plan) Script() (string, error) {
	if p.noScript != nil {
		return "", p.noScript
	}
	var b strings.Builder
	b.WriteString("#!/usr/bin/env bash\n" + comment("#", p.heading(
		"Run this on a test cluster in which the operator watches all namespaces.",
		"Exit codes: 0 the bug is fixed, 1 it is there, 2 a step failed or the operator did not react.")...))
	fmt.Fprintf(&b, scriptStart, strings.Join(p.namespaces, ", "), seconds(p.timeout))
	if slices.ContainsFunc(p.steps, func(s step) bool { return s.mayBeRejected }) {
		b.WriteString(scriptRejection)
	}
	b.WriteString("\ncleanup() {\n")
	for _, s := range p.release {
		fmt.Fprintf(&b, "  %s 2>/dev/null || true\n", s.command())
	}
	b.WriteString("  k delete namespace \"$@\" --ignore-not-found --timeout=2m || echo \"Not cleaned up: $*\"\n}\n")
	for i, name := range p.namespaces { // a namespace that exists already is not the script's to delete
		fmt.Fprintf(&b, "k create namespace %s\ntrap 'cleanup %s' EXIT\n", name, strings.Join(p.namespaces[:i+1], " "))
	}
	b.WriteString("\n")
	for _, s := range p.steps {
		if s.comment != "" {
			b.WriteString(comment("#", s.comment))
		}
		if s.mayBeRejected {
			b.WriteString("or_rejected ")
		}
		b.WriteString(s.command() + "\n")
	}
	b.WriteString("\n" + p.want.command(p.hold) + " ||\n")
	if p.otherwise != nil {
		b.WriteString("  TIMEOUT=0 " + p.otherwise.command(0) + " ||\n")
	}
	b.WriteString("  { echo 'FAIL: the bug is there'; exit 1; }\necho 'PASS: the bug is fixed'\n")
	return b.String(), nil
}

func seconds(d time.Duration) int { return int(d / time.Second) }

// command returns the step as a command of the script.
func (s step) command() string {
	k, target := "k -n "+shellWord(s.ref.Namespace), shellWord(s.resource+"/"+s.ref.Name)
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
	operator := "="
	if p.not {
		operator = "!="
	}
	return fmt.Sprint("holds ", seconds(hold), " ", shellWord(p.ref.Namespace), " ", shellWord(p.resource+"/"+p.ref.Name), " ", shellWord(p.path), " ", operator, " ", shellWord(p.value))
}

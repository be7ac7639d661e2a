#!/usr/bin/env bash
# Lifts Ubuntu's restriction of user namespaces, which vmreplay needs to isolate the programs that an operator
# starts. The setting applies to the whole machine, so $ALLOW decides: "true", "false", or "auto" for GitHub-hosted
# runners only, which are discarded after the job. Where the restriction remains, the script prints a notice and succeeds.
#
# The workflow in sim/cmd/vmreplay/internal/command/initcmd/setup.txt has a short form of this script.
set -euo pipefail
key=kernel.apparmor_restrict_unprivileged_userns
loss="Started programs may not be isolated, and a search or a scenario that needs one then has no verdict. See docs/reference/limits.md#isolation in vmreplay."

current() { sysctl -n "$key" 2>/dev/null || true; }
finish() { echo "::notice title=vmreplay::$*"; exit 0; }
is_hosted() { [[ ${RUNNER_ENVIRONMENT:-} == github-hosted ]]; }

allow=${ALLOW:-auto}
if [[ ! $allow =~ ^(auto|true|false)$ ]]; then
  echo "namespaces.sh: the input 'allow-user-namespaces': expected auto, true or false, found '$allow'" >&2
  exit 2
fi

case $(current) in
  0) exit 0 ;;
  '') finish "Cannot read $key on this runner, so nothing was changed. vmreplay has no verdict if it cannot isolate a program that your code starts." ;;
esac
[[ $allow != false ]] || finish "$key stays on, because the input 'allow-user-namespaces' is false. $loss"
[[ $allow == true ]] || is_hosted ||
  finish "$key stays on, because this runner is self-hosted. To turn it off for the whole machine, set the input 'allow-user-namespaces' to true. $loss"

# In a container, sysctl can succeed without changing the read-only setting, so only the new value counts.
sudo -n sysctl -w "$key=0" || true
[[ $(current) == 0 ]] || finish "Cannot turn off $key: that needs sudo without a password, outside a container. $loss"
is_hosted || finish "Turned off $key for the whole machine, until it restarts."

# Shell completion. TestShellCompletions in sim/cmd/vmreplay has the table of flags and arguments.

setup() { load helpers; }

@test "completion prints a script for each shell, and the command that it calls completes a flag" {
  local shell
  for shell in bash zsh fish; do
    vmreplay completion "$shell"
    assert_exit 0
  done
  vmreplay __complete run --variant ''
  assert_exit 0
  assert_line --regexp $'^wake(\t|$)'
}

# Shell completion.

setup() { load helpers; }

# completes WORD... -- ARGUMENT... expects each word among the completions of the arguments.
completes() {
  local words=() word
  while [[ $1 != -- ]]; do words+=("$1"); shift; done
  shift
  vmreplay __complete "$@"
  assert_exit 0
  for word in "${words[@]}"; do
    grep -qxE "$word(	.*)?" <<<"$output" || fail "\"$word\" does not follow \"$*\": $output"
  done
}

@test "flag values are completed" {
  completes none wake level all -- run --variant ''
  completes none wake level -- explore --variant ''
  completes none level -- show --variant ''
  completes kube-ovn deckhouse -- matrix --controller ''
  completes table json junit -- run --format ''
  completes table json -- matrix --format ''
  completes table json -- explore --format ''
  completes table json junit markdown -- gate --format ''
  completes html= junit= trace= markdown= json= github= -- run --report ''
  completes html= -- gate --report ''
  completes none each-alone each-out all -- gate --variants ''
  completes client-go controller-runtime -- bind --style ''
}

@test "commands, keywords and paths are completed" {
  completes run matrix explore gate explain -- ''
  completes backoff lost Pod no-leak -- explain ''
  completes scenario -- new ''
  completes scenario results -- schema ''
  local command
  for command in run matrix show explore watch validate; do
    # :8 is cobra's directive to complete file names with the listed extensions.
    completes yaml :8 -- "$command" ''
  done
}

# Helpers for the tests of grouping.bats and mistakes.bats.

# copy_fixture NAME enters a copy of a fixture.
copy_fixture() {
  cp -r "$checkout/fixtures/examples/$1" "$BATS_TEST_TMPDIR/$1"
  cd "$BATS_TEST_TMPDIR/$1" || return
}

# plant MISTAKE switches a mistake on in the source of the copy, beside the one that a flag selects.
plant() {
  grep -rlE "[mM]istake [!=]= \"$1\"" --include='*.go' . |
    xargs sed -i -E "s/\w+\.[mM]istake == \"$1\"/true/g; s/\w+\.[mM]istake != \"$1\"/false/g"
}

# move_lines FILE moves every function of a Go file down.
move_lines() { sed -i 's|^func |// Moved.\n\nfunc |' "$1"; }

# findings ARGUMENT... runs try, and sets $found to one sorted line for each finding: its ID and the marked function.
findings() {
  vmreplay try --jobs 1 --quiet --format json "$@"
  # shellcheck disable=SC2016,SC2034 # the template is JavaScript, and the tests read the variable
  found=$(json 'd.flatMap(r => r.findings).map(f => `${f.id} ${f.marked?.function}`).sort()')
}

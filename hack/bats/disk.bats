# Output that cannot be written: a full disk, a folder in path of a file, or a folder without
# write access. One line reports it, no partial file remains, and existing files are kept.

setup() {
  load helpers
  file=$(new_scenario)
  out=$BATS_TEST_TMPDIR/out
  mkdir "$out"
}

# on_full_disk ARGUMENT... runs the command with a file size limit of 1 KiB. Reaching the limit
# fails a write in the same way as a full disk.
on_full_disk() { run --separate-stderr bash -c "trap '' XFSZ; ulimit -f 1; exec \"\$@\"" bash "$VMREPLAY" "$@"; }

# assert_not_written PATH expects exit code 2 and one line that reports PATH as not written.
assert_not_written() {
  assert_exit 2
  assert_equal "$(grep -c 'was not written' <<<"$stderr")" 1
  [[ $stderr == *"$1"*" was not written: "*"file too large"* ]] || fail "$stderr"
}

# assert_no_files expects $out to contain no file, hidden or not, except for the CRD cache.
assert_no_files() { assert_equal "$(find "$out" -type f -not -path '*/vmreplay/crds/*')" ""; }

@test "a full stdout is reported, and the command exits with 2" {
  run --separate-stderr bash -c 'exec "$@" >/dev/full' bash "$VMREPLAY" run "$file" --variant none
  assert_exit 2
  [[ $stderr == *"no space left on device"* ]] || fail "$stderr"
}

@test "a full disk leaves no partial scenario skeleton" {
  cd "$out"
  on_full_disk new scenario my-scenario
  assert_not_written my-scenario.yaml
  assert_no_files
}

@test "a full disk leaves no partial binding" {
  # bind calls the go command. Fill its cache first, without the size limit.
  vmreplay bind --tree "$checkout/fixtures/examples/tree" --package ./migration
  assert_exit 0
  on_full_disk bind --tree "$checkout/fixtures/examples/tree" --package ./migration --out "$out/binding_test.go"
  assert_not_written "$out/binding_test.go"
  assert_no_files
}

@test "a full disk leaves no partial finding, and the results are still printed" {
  on_full_disk explore "$(ovn_scenario live-migration)" --variant scheduling-retry --budget 5 --jobs 1 --out "$out/found"
  assert_not_written "$out/found/"
  assert_output --partial 'live-migration, variant scheduling-retry: '
  refute_line --regexp 'Replay +vmreplay run '
  assert_no_files
}

@test "a full disk keeps the saved copy of a finding" {
  export HOME=$out XDG_CACHE_HOME=$out
  local id search=(explore "$(ovn_scenario target-pod-not-created)" --variant none --budget 1 --jobs 1)
  vmreplay "${search[@]}"
  id=$(sed -n 's/^ *Replay *vmreplay run //p' <<<"$output" | head -1)
  on_full_disk "${search[@]}"
  assert_exit 1
  assert_output --partial 'not saved'
  vmreplay run "$id"
  assert_exit 1
}

@test "a full disk keeps the old baseline" {
  {
    printf '# %2000s\n' 'This comment makes the file larger than the limit.'
    printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses: []\n'
  } | tee "$out/known.yaml" >"$BATS_TEST_TMPDIR/before.yaml"
  on_full_disk explore "$(ovn_scenario target-pod-not-created)" --variant none --budget 1 --jobs 1 \
    --baseline "$out/known.yaml" --update-baseline
  assert_not_written "$out/known.yaml"
  assert_equal "$(ls -A "$out")" known.yaml
  cmp "$BATS_TEST_TMPDIR/before.yaml" "$out/known.yaml"
}

@test "a read-only repository can be searched, and init says that it cannot write" {
  local as=()
  load gate
  cp -r "$checkout/fixtures/examples/operator" "$out"
  cd "$out/operator"
  git init --quiet
  shrink_operator .
  chmod -R a-w .
  if [[ $(id -u) == 0 ]]; then # root ignores permissions unless it drops this capability
    as=(setpriv --bounding-set=-dac_override --inh-caps=-dac_override)
  fi
  run --separate-stderr "${as[@]}" "$VMREPLAY" try --budget 2 --scenario widget-created --jobs 1
  local searched=$status
  run --separate-stderr "${as[@]}" "$VMREPLAY" init
  chmod -R u+w .
  assert_equal "$searched" 1
  assert_exit 2
  [[ $stderr == "init needs a writable repository: "*"permission denied" ]] || fail "$stderr"
  assert [ ! -e vmreplay ]
}

@test "an unwritable --out is reported before the search starts" {
  local path
  for path in "$file" "$file/below" /proc/found; do
    vmreplay explore "$(ovn_scenario live-migration)" --variant wake --out "$path"
    assert_exit 2
    assert_equal "$output" ""
    assert_equal "$(wc -l <<<"$stderr")" 1
    [[ $stderr == "--out: the folder $path cannot be "* ]] || fail "$stderr"
  done
}

@test "an unwritable --out is reported before the gate builds anything" {
  local path
  for path in "$out" "$file/below" /proc/gate.md; do
    HOME=$out vmreplay gate --tree "$checkout/fixtures/examples/tree" --package ./migration \
      --binding "$checkout/fixtures/examples/bindings/portmover_test.go.txt" --scenarios "$checkout/fixtures/examples/tree/scenarios" --out "$path"
    assert_exit 2
    assert_equal "$output" ""
    [[ $stderr == "--out: "*"$path"* ]] || fail "$stderr"
    assert_no_files
  done
}

# vmreplay bundle, try --shard and merge, and the examples in hack/ci-examples that use them.
# sharding-large.bats has larger searches.

setup_file() {
  load helpers
  cd "$BATS_FILE_TMPDIR"
  export XDG_CACHE_HOME=$BATS_FILE_TMPDIR/cache GOCACHE=$(go env GOCACHE)
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
  # bundle turns cgo off unless the variable is set, and would then compile part of the standard library again.
  export CGO_ENABLED=$(go env CGO_ENABLED)
  mkdir -p "$XDG_CACHE_HOME/vmreplay"
  ln -s "$SHARED_BUILDS" "$XDG_CACHE_HOME/vmreplay/gate"
  cp -r "$checkout/fixtures/examples/operator" widgets
  cd widgets
  shrink_operator .
  echo .env >.gitignore
  echo TOKEN=private >.env
  git init --quiet
  git add .
  git commit --quiet --message first
  git tag v1.0.0
  sed -i 's/size: 1/size: 1, color: red/' config/samples/widget.yaml
  git commit --quiet --all --message second
  RUNNER_TEMP=$BATS_FILE_TMPDIR
  mkdir "$RUNNER_TEMP/search"
  ln -s "$(realpath "$VMREPLAY")" "$RUNNER_TEMP/search/vmreplay"
  RUNNER_TEMP=$RUNNER_TEMP workflow_step bundle
}

setup() {
  load helpers
  bundle=$BATS_FILE_TMPDIR/search/operator.bundle widgets=$BATS_FILE_TMPDIR/widgets
  cd "$BATS_TEST_TMPDIR"
}

# workflow_step NAME runs the script of a step of the GitHub workflow.
workflow_step() {
  bash -e -c "$(sed -n "/^      - name: $1\$/,/^      - uses/s/^          //p" "$checkout/hack/ci-examples/github-actions.yaml")"
}

# shard I/N [FLAG...] runs a shard of a search without histories or faults, and without Go or git.
shard() { run --separate-stderr env PATH= "$VMREPLAY" try "$bundle" --jobs 1 --budget 1 --histories 0 --out shards --shard "$@"; }

assert_refused() {
  assert_exit 2
  [[ $stderr == *"$1"* ]] || fail "expected \"$1\" in: $stderr"
}

# assert_shards_merge runs two shards of the workflow, kills the second and continues it, and expects that the merge gives
# the result of one run. No flag narrows the search, because only a whole search calls an entry of a baseline gone.
assert_shards_merge() {
  cd "$widgets"
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Baseline\ncauses: [{id: "00000000", reason: fixed, budget: 1}]\n' >"$BATS_TEST_TMPDIR/baseline.yaml"
  local flags=(--jobs 1 --out found --format json --upgrade-from none --baseline "$BATS_TEST_TMPDIR/baseline.yaml") one pid
  vmreplay try --budget 2 "${flags[@]}"
  assert_exit 1
  assert_equal "$(json 'd.flatMap(r => r.gone ?? []).map(k => k.id)')" 00000000 || fail "$stderr"
  one=$output
  mv found "$BATS_TEST_TMPDIR/one"

  cd "$BATS_TEST_TMPDIR"
  cp "$bundle" .
  ln -s "$(realpath "$VMREPLAY")" vmreplay
  ./vmreplay try operator.bundle --shard 2/2 --out shards --budget 2 --verbose >killed.log 2>&1 3>&- &
  pid=$!
  until grep -q '^searched' killed.log || ! kill -0 $pid; do sleep 0.05; done
  kill -KILL $pid
  wait $pid || true
  SHARD=1/2 BUDGET=2 SEED=1 workflow_step shard
  vmreplay merge shards --operator "$widgets"
  assert_refused "shard 2/2 has not finished"
  SHARD=2/2 BUDGET=2 SEED=1 run workflow_step shard
  assert_success
  assert_line --regexp '^shards +[1-9][0-9]+ runs taken from the journal'

  cd "$widgets"
  vmreplay merge "$BATS_TEST_TMPDIR/shards" "${flags[@]}"
  assert_exit 1
  assert_equal "$output" "$one"
  diff -r found "$BATS_TEST_TMPDIR/one"
  # The merge makes few runs itself.
  [[ $stderr =~ ([0-9]+)\ runs\ taken\ from\ the\ shards,\ ([0-9]+)\ made ]] || fail "$stderr"
  ((BASH_REMATCH[2] * 3 < BASH_REMATCH[1])) || fail "${BASH_REMATCH[0]}"
  vmreplay run found/*.yaml --trees found/_operator/trees.yaml
  assert_exit 1
  rm -r found
}

# assert_other_searches_refused expects that the two shards in the folder shards fit no other shard, flag or operator.
assert_other_searches_refused() {
  vmreplay merge shards/1-of-2.shard --operator "$bundle"
  assert_refused "missing 2/2"
  shard 1/2 --seed 2
  assert_refused "shards/1-of-2.shard belongs to another search: expected --seed 2, found 1"
  cp -r shards again
  vmreplay merge shards again --operator "$bundle"
  assert_refused "shard 1/2 is given twice"

  cp -r "$widgets" changed
  echo '// A comment.' >>changed/cmd/main.go
  vmreplay merge shards --operator changed
  assert_refused "expected source code and a Go version with the hash"
  git -C changed commit --quiet --all --message third
  vmreplay merge shards --operator changed
  assert_refused "expected the commit $(git -C changed rev-parse HEAD), found $(git -C "$widgets" rev-parse HEAD)"
}

@test "two shards of the workflow, one of them killed, merge into the result of one run, and into no other search" {
  assert_shards_merge

  # With the bundle, a merge, its test of the upgrade and a replay need neither Go nor git.
  cd "$BATS_TEST_TMPDIR"
  run --separate-stderr env PATH= "$VMREPLAY" merge shards --operator "$bundle" --jobs 1 --out found --report html=report.html
  assert_exit 1
  assert_output --partial "1. Widget example gets one ConfigMap too many"
  assert_output --partial "if err := ask(http.MethodPost"
  assert_line --regexp '^upgrade +from v1.0.0 .*: [1-9] takeovers'
  assert_line --regexp '^coverage +[1-9][0-9]% '
  assert [ -s report.html ]
  assert_equal "$(find . "$XDG_CACHE_HOME/vmreplay/bundles" -name .env)" ""
  run --separate-stderr env PATH= "$VMREPLAY" run found/*.yaml --trees found/_operator/trees.yaml
  assert_exit 1

  assert_other_searches_refused
}

# bats test_tags=night,commands
@test "the Jobs' commands run from the files of the release image, without Go" {
  # build.sh makes the image, with the vmreplay under test in place of a new build.
  mkdir -p release/hack fakes root/search
  cp -r "$checkout/hack/release" release/hack/
  cp "$checkout"/{README.md,LICENSE,go.mod} release/
  (cd release && git init --quiet && git add . && git commit --quiet --message release && git tag v1.2.3)
  printf '#!/bin/sh\nuntil [ "$1" = -o ]; do shift; done\ncp "%s" "$2"\n' "$(realpath "$VMREPLAY")" >fakes/go
  printf '#!/bin/sh\nexec "%s" -1 "$@"\n' "$(command -v gzip)" >fakes/gzip
  chmod +x fakes/*
  PATH=$PWD/fakes:$PATH release/hack/release/build.sh v1.2.3 "$PWD/dist" "linux/$(go env GOHOSTARCH)"
  tar -xf dist/vmreplay-v1.2.3-image.tar
  (unset CGO_ENABLED && cd "$widgets" && "$VMREPLAY" bundle --out "$BATS_TEST_TMPDIR/root/search/operator.bundle")

  # pod COMMAND [VARIABLE=VALUE] runs a container of the manifest, with its absolute paths below root.
  pod() {
    local line
    mapfile -t line < <(node -e '
      const fs = require("fs"), blob = d => "blobs/" + d.digest.replace(":", "/"), read = d => JSON.parse(fs.readFileSync(blob(d)));
      const manifest = read(read(JSON.parse(fs.readFileSync("index.json")).manifests[0]).manifests[0]), { config } = read(manifest.config);
      if (!fs.existsSync("root/usr")) require("child_process").execFileSync("tar", ["-C", "root", "-xf", blob(manifest.layers[0])]);
      const job = fs.readFileSync(process.argv[1], "utf8").split("\n---\n").find(text => text.includes(`args: [${process.argv[2]},`));
      const env = [...job.matchAll(/{name: (\w+), value: ([^}]*)}/g)].map(m => `${m[1]}=${m[2]}`);
      const words = ["--chdir=" + config.WorkingDir, "TMPDIR=/tmp", ...config.Env, ...env, ...process.argv.slice(3), ...config.Entrypoint, ...job.match(/args: \[(.*)\]/)[1].split(", ")];
      for (const word of words) console.log(word.replace(/(^|=)\//, `$1${process.cwd()}/root/`).replace(/^--budget=.*/, "--budget=2"));
    ' "$checkout/hack/ci-examples/kubernetes-job.yaml" "$@")
    run --separate-stderr env --ignore-environment "${line[@]}"
  }
  local index
  for index in $(seq 0 $(($(sed -n 's/^  completions: \([0-9]*\).*/\1/p' "$checkout/hack/ci-examples/kubernetes-job.yaml") - 1))); do
    pod try JOB_COMPLETION_INDEX=$index
    assert_exit 0
  done
  pod merge
  assert_exit 1
  assert_output --partial "1. Widget example gets one ConfigMap too many"
  assert_output --partial "if err := ask(http.MethodPost"
  assert_line --regexp '^upgrade +from v1.0.0 .*: [1-9] takeovers'
  assert_line --regexp '^coverage +[1-9][0-9]% '
  assert [ -s root/search/report.html ]
  assert_equal "$(find root -name .env)" ""
  run --separate-stderr env PATH= "$VMREPLAY" run root/search/found/*.yaml --trees root/search/found/_operator/trees.yaml
  assert_exit 1
}

@test "a full disk stops a shard, which then continues" {
  vmreplay try "$bundle" --kind Absent # this unpacks the bundle, and makes no run
  # The limit of 24 KiB for each file fails a write in the same way as a full disk.
  run --separate-stderr bash -c "trap '' XFSZ; ulimit -f 24; exec \"\$@\"" bash "$VMREPLAY" try "$bundle" --jobs 1 --budget 1 --histories 0 --out shards --shard 1/1
  assert_refused "its journal cannot be written"
  vmreplay merge shards --operator "$bundle"
  assert_refused "shard 1/1 has not finished"
  JOB_COMPLETION_INDEX=0 shard job/1
  assert_exit 0
  assert_line --regexp '^shards +[1-9][0-9]* runs taken from the journal'

  XDG_CACHE_HOME=$PWD/cache run --separate-stderr bash -c "trap '' XFSZ; ulimit -f 24; exec \"\$@\"" bash "$VMREPLAY" try "$bundle"
  assert_refused "cannot unpack it in $PWD/cache"
  assert_equal "$(find cache/vmreplay/bundles -type f)" ""
}

# TestBadShardsAreRejected in sim/cmd/vmreplay has the mistakes that need no bundle.
@test "a damaged bundle is refused, and so is another revision than the bundle's" {
  vmreplay try "$bundle" --upgrade-from HEAD
  assert_refused "--upgrade-from: expected the revision that the bundle has"
  head -c 100000 "$bundle" >cut.bundle
  vmreplay try cut.bundle
  assert_refused "cut.bundle: expected a bundle that vmreplay bundle wrote"
}

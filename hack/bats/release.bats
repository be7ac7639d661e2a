# The files that `make release` builds, and the GitHub action. These tests release
# a one-line program, because building vmreplay takes minutes for each platform.
# install.bats releases the real one.

# release FOLDER builds the release. Even Go's runtime takes ten seconds to compile for another platform, so a fake go
# command writes the name of such a platform in place of its binary.
release() {
  PATH=$BATS_FILE_TMPDIR/cross:$PATH "$BATS_FILE_TMPDIR/checkout/hack/release/build.sh" v1.2.3 "$1"
}

setup_file() {
  load helpers
  cd "$BATS_FILE_TMPDIR"
  # go build records the tag in the module cache. Keep the fake release out of the real one.
  export GOMODCACHE=$BATS_FILE_TMPDIR/modules
  mkdir -p checkout/sim/cmd/vmreplay checkout/hack
  cp -r "$checkout/hack/release" "$checkout/hack/action" checkout/hack/
  cp "$checkout/README.md" "$checkout/LICENSE" checkout/
  printf 'module github.com/vmreplay/vmreplay\n\ngo 1.25\n' >checkout/go.mod
  printf 'package main\n\nfunc main() { println("released") }\n' >checkout/sim/cmd/vmreplay/main.go
  cd checkout
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
  git init --quiet
  git add .
  git commit --quiet --message release
  git tag v1.2.3
  mkdir ../cross
  cat >../cross/go <<END
#!/bin/sh
[ "\$GOOS-\$GOARCH" != $(go env GOHOSTOS)-$(go env GOHOSTARCH) ] || exec '$(command -v go)' "\$@"
while [ "\$1" != -o ]; do shift; done
echo "GOOS=\$GOOS GOARCH=\$GOARCH" >"\$2"
END
  chmod +x ../cross/go
  release "$BATS_FILE_TMPDIR/releases/v1.2.3"
}

setup() {
  load helpers
  cd "$BATS_FILE_TMPDIR/releases/v1.2.3"
}

@test "a release has the binary for four platforms, with correct checksums" {
  sha256sum --check SHA256SUMS
  local system
  for system in linux-amd64 linux-arm64 darwin-amd64 darwin-arm64; do
    run tar -tzf "vmreplay-v1.2.3-$system.tar.gz"
    assert_line ./vmreplay
    assert_line ./LICENSE
    tar -C "$BATS_TEST_TMPDIR" -xzf "vmreplay-v1.2.3-$system.tar.gz" ./vmreplay
    assert grep -q "GOOS=${system%-*}" "$BATS_TEST_TMPDIR/vmreplay"
    assert grep -q "GOARCH=${system#*-}" "$BATS_TEST_TMPDIR/vmreplay"
    assert_equal "$(grep -c "v1.2.3/vmreplay-v1.2.3-$system.tar.gz\"" vmreplay.rb)" 1
  done
  run grep -o 'sha256 "[0-9a-f]\{64\}"' vmreplay.rb
  assert_equal "${#lines[@]}" 4
}

@test "a release is reproducible" {
  release "$BATS_TEST_TMPDIR"
  diff SHA256SUMS "$BATS_TEST_TMPDIR/SHA256SUMS"
}

# bats test_tags=night,builds
@test "the binaries of all four platforms compile, reproducibly" {
  cd "$BATS_TEST_TMPDIR"
  "$BATS_FILE_TMPDIR/checkout/hack/release/build.sh" v1.2.3 first
  "$BATS_FILE_TMPDIR/checkout/hack/release/build.sh" v1.2.3 second
  diff first/SHA256SUMS second/SHA256SUMS
  local system
  for system in linux-amd64 linux-arm64 darwin-amd64 darwin-arm64; do
    tar -xzf "first/vmreplay-v1.2.3-$system.tar.gz" ./vmreplay
    run go version -m vmreplay
    assert_line --partial "GOOS=${system%-*}"
    assert_line --partial "GOARCH=${system#*-}"
  done
}

@test "the image is a valid OCI layout, and its binary runs" {
  tar -C "$BATS_TEST_TMPDIR" -xf vmreplay-v1.2.3-image.tar
  cd "$BATS_TEST_TMPDIR"
  # Follows each descriptor to its blob, and verifies digest and size.
  run node -e '
    const fs = require("fs"), { createHash } = require("crypto"), { gunzipSync } = require("zlib");
    const read = (d) => {
      const [name, digest] = d.digest.split(":"), blob = fs.readFileSync(`blobs/${name}/${digest}`);
      if (blob.length !== d.size || createHash(name).update(blob).digest("hex") !== digest) throw new Error(`${d.digest} does not match its blob`);
      return blob;
    };
    const [index] = JSON.parse(fs.readFileSync("index.json")).manifests;
    for (const m of JSON.parse(read(index)).manifests) {
      const manifest = JSON.parse(read(m)), config = JSON.parse(read(manifest.config)), layer = gunzipSync(read(manifest.layers[0]));
      if (createHash("sha256").update(layer).digest("hex") !== config.rootfs.diff_ids[0].slice(7)) throw new Error("the layer does not match its diff ID");
      fs.writeFileSync(`${config.architecture}.tar`, layer);
      console.log(index.annotations["org.opencontainers.image.ref.name"], m.platform.os, m.platform.architecture, config.architecture, config.config.Entrypoint[0]);
    }
  '
  assert_success
  assert_output "v1.2.3 linux amd64 amd64 /usr/local/bin/vmreplay
v1.2.3 linux arm64 arm64 /usr/local/bin/vmreplay"
  tar -xf "$(go env GOHOSTARCH).tar"
  run usr/local/bin/vmreplay
  assert_output released
}

# action_install runs the action's install step, from the released checkout, with the given
# environment variables. The installed binary is $BATS_TEST_TMPDIR/bin/vmreplay.
action_install() {
  rm -rf "$BATS_TEST_TMPDIR/bin"
  run env FOLDER="$BATS_TEST_TMPDIR/bin" CACHE="$BATS_TEST_TMPDIR/cache" GITHUB_PATH="$BATS_TEST_TMPDIR/path" \
    RELEASES="file://$BATS_FILE_TMPDIR/releases" VERSION= GOPROXY=off "$@" "${action_checkout:-$BATS_FILE_TMPDIR/checkout}/hack/action/install.sh"
}

assert_installed() {
  assert_success
  run "$(tail -n 1 "$BATS_TEST_TMPDIR/path")/vmreplay"
  assert_output "${1:-released}"
}

@test "the action downloads a release, and rejects a corrupt or missing one" {
  action_install ACTION_REF=v1.2.3
  assert_output --partial Downloading
  assert_installed
  action_install ACTION_REF=main VERSION=v1.2.3
  assert_output --partial Downloading
  assert_installed

  action_install ACTION_REF=v9.9.9
  assert_failure 2
  assert_output --partial "cannot download release v9.9.9"

  cp -r "$BATS_FILE_TMPDIR/releases" "$BATS_TEST_TMPDIR/corrupt"
  echo corrupt >>"$BATS_TEST_TMPDIR/corrupt/v1.2.3/vmreplay-v1.2.3-$(go env GOHOSTOS)-$(go env GOHOSTARCH).tar.gz"
  action_install ACTION_REF=v1.2.3 RELEASES="file://$BATS_TEST_TMPDIR/corrupt"
  assert_failure
  assert_output --partial FAILED
}

@test "at a commit or a branch, the action builds its own checkout and caches the binary" {
  local action_checkout=$BATS_TEST_TMPDIR/action
  cp -r "$BATS_FILE_TMPDIR/checkout" "$action_checkout"
  action_install ACTION_REF="$(git -C "$action_checkout" rev-parse HEAD)"
  assert_output --partial "uses the network"
  assert_installed
  action_install ACTION_REF=main
  assert_output --partial "cached build"
  assert_installed

  sed -i 's/released/moved/' "$action_checkout/sim/cmd/vmreplay/main.go"
  action_install ACTION_REF=main
  assert_installed moved
  assert_equal "$(ls "$BATS_TEST_TMPDIR/cache/action" | wc -l)" 1
}

@test "the action installs a commit that its version input names" {
  "$BATS_FILE_TMPDIR/checkout/hack/release/proxy.sh" v0.0.0-20260101000000-0123456789ab "$BATS_TEST_TMPDIR/proxy" HEAD
  mkdir "$BATS_TEST_TMPDIR/modules"
  action_install ACTION_REF=v1.2.3 VERSION=0123456789ab GOPROXY="file://$BATS_TEST_TMPDIR/proxy" GOSUMDB=off GOMODCACHE="$BATS_TEST_TMPDIR/modules"
  chmod -R u+w "$BATS_TEST_TMPDIR/modules"
  assert_output --partial "vmreplay@0123456789ab"
  assert_installed
}

# fake_command NAME SCRIPT puts a command into $BATS_TEST_TMPDIR/fakes.
fake_command() {
  mkdir -p "$BATS_TEST_TMPDIR/fakes"
  printf '#!/bin/sh\n%s\n' "$2" >"$BATS_TEST_TMPDIR/fakes/$1"
  chmod +x "$BATS_TEST_TMPDIR/fakes/$1"
}

@test "the action stops a build that hangs" {
  fake_command go 'exec sleep 3600'
  action_install ACTION_REF=main BUILD_TIMEOUT_SECONDS=0 PATH="$BATS_TEST_TMPDIR/fakes:$PATH"
  assert_failure 2
  assert_output --partial "the build timed out"
}

@test "the action caches the directory that vmreplay uses, on Linux and on macOS" {
  local home=$BATS_TEST_TMPDIR/home
  cache_on() {
    fake_command uname "echo $1"
    env -u XDG_CACHE_HOME HOME="$home" RELEASES=unused GITHUB_OUTPUT="$BATS_TEST_TMPDIR/output" PATH="$BATS_TEST_TMPDIR/fakes:$PATH" \
      "${@:2}" "$checkout/hack/action/settings.sh"
    sed -n 's/^cache=//p' "$BATS_TEST_TMPDIR/output" | tail -n 1
  }
  assert_equal "$(cache_on Linux)" "$home/.cache/vmreplay"
  assert_equal "$(cache_on Linux XDG_CACHE_HOME="$home/other")" "$home/other/vmreplay"
  assert_equal "$(cache_on Darwin XDG_CACHE_HOME="$home/other")" "$home/Library/Caches/vmreplay"
}

# action_run RUN [VARIABLE=VALUE...] runs the action's last script with the real vmreplay.
action_run() {
  fake_command vmreplay "exec '$VMREPLAY' \"\$@\""
  : >summary.md
  run --separate-stderr env RUN="$1" GITHUB_STEP_SUMMARY=summary.md PATH="$BATS_TEST_TMPDIR/fakes:$PATH" "${@:2}" "$checkout/hack/action/run.sh"
}

@test "the action writes the job summary and keeps the exit code" {
  cd "$BATS_TEST_TMPDIR"
  action_run "explore scenarios/ovn/live-migration.yaml --variant scheduling-retry --budget 5 --jobs 1 --format summary"
  assert_exit 1
  assert [ -s summary.md ]
  assert_equal "$(cat summary.md)" "$output"

  local file
  file=$(new_scenario)
  impossible_check >>"$file"
  action_run "run '$file' --variant none --report github"
  assert_exit 1
  assert_regex "$stderr" '::error '
  assert_regex "$(cat summary.md)" '1 unexpected'

  action_run "run '$file' --variant none" SUMMARY=false
  assert_exit 1
  refute [ -s summary.md ]
  action_run version
  assert_exit 0
  refute [ -s summary.md ]
}

@test "only a tagged commit is released" {
  run "$BATS_FILE_TMPDIR/checkout/hack/release/build.sh" v9.9.9 "$BATS_TEST_TMPDIR"
  assert_failure 2
  assert_output --partial "expected a clean checkout of v9.9.9, found v1.2.3"
}

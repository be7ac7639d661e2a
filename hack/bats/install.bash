# Installs vmreplay the way users do: with `go install MODULE/...@VERSION`, from a module
# proxy. The proxy is a local directory that serves the working tree, including uncommitted
# changes. Load this file after helpers.

vmreplay_module=github.com/vmreplay/vmreplay

# The proxy serves the working tree as a release and as an untagged commit. The versions are
# constant because they are part of the build cache's keys: only changed packages recompile.
release_version=v1.0.999
untagged_commit=0123456789ab
pseudo_version=v0.0.0-20260101000000-$untagged_commit

# planned_build_info prints the build information that `go install` at $release_version would put into the binary. The
# dry run finds every package and embedded file in the module's zip file, but compiles nothing. It runs once per bats run.
planned_build_info() {
  local plan=$BATS_SUITE_TMPDIR/install/plan
  once plan write_install_plan "$plan" || { cat "$plan" >&2 && return 1; }
  sed -n '/^modinfo /{s/\\n/\n/g; s/\\t/\t/g; p}' "$plan"
}

write_install_plan() {
  with_module_proxy env GOBIN="$1.bin" go install -n "$vmreplay_module/sim/cmd/vmreplay@$release_version" >"$1" 2>&1
}

# with_module_proxy COMMAND... runs a command whose go commands get vmreplay from the local
# proxy and all other modules from the module cache. They do not use the network.
with_module_proxy() {
  local dir=$BATS_SUITE_TMPDIR/install cache
  once proxy publish_working_tree "$dir" || return
  cache=$(go env GOMODCACHE)
  # goindex=0: the go command would index every module again under its temporary path.
  GOPROXY=file://$dir/proxy,file://$cache/cache/download GONOPROXY=none GOSUMDB=off GOWORK=off \
    GOMODCACHE=$dir/modules GOFLAGS="$(go env GOFLAGS) -modcacherw" GODEBUG=goindex=0 "$@"
}

# once NAME COMMAND... runs a command unless it has already succeeded in this bats run, and
# sends its output to stderr. Parallel callers wait for the first one.
once() {
  local marker=$BATS_SUITE_TMPDIR/install/$1.done
  shift
  mkdir -p "${marker%/*}"
  (
    flock 9 || exit
    [[ -e $marker ]] || { "$@" >&2 9>&- && touch "$marker"; }
  ) 9>"$marker.lock"
}

# publish_working_tree DIR commits the working tree to a new repository, DIR/source, releases
# it into DIR/proxy, and creates the module cache DIR/modules. The checkout is only read.
publish_working_tree() (
  local dir=$1 cache
  unset GIT_DIR GIT_INDEX_FILE GIT_WORK_TREE
  # The repository is temporary, so its objects need no compression.
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=core.compression GIT_CONFIG_VALUE_0=0
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
  # The steps are chained because `set -e` has no effect in a function that is a condition.
  rm -rf "$dir/source" "$dir/proxy" "$dir/modules" &&
    git init --quiet "$dir/source" &&
    cd "$checkout" &&
    go mod download &&
    cache=$(go env GOMODCACHE) &&
    git --git-dir="$dir/source/.git" --work-tree=. add --all &&
    cd "$dir/source" &&
    git commit --quiet --message "Working tree" &&
    git checkout --quiet -- . &&
    hack/release/tag.sh "$release_version" >/dev/null &&
    hack/release/proxy.sh "$release_version" "$dir/proxy" &&
    hack/release/proxy.sh "$pseudo_version" "$dir/proxy" HEAD &&
    link_except "$cache" "$dir/modules" github.com cache &&
    link_except "$cache/github.com" "$dir/modules/github.com" vmreplay &&
    link_except "$cache/cache" "$dir/modules/cache" download &&
    link_except "$cache/cache/download" "$dir/modules/cache/download" github.com &&
    link_except "$cache/cache/download/github.com" "$dir/modules/cache/download/github.com" vmreplay
)

# link_except FROM TO NAME... fills the directory TO with symbolic links to the entries of
# FROM, except the named ones. A module cache built this way shares every module with the
# real cache except vmreplay, so it cannot read a stale copy of vmreplay or leave one behind.
link_except() {
  local from=$1 to=$2 entry entries=()
  shift 2
  for entry in "$from"/*; do
    [[ " $* " == *" ${entry##*/} "* ]] || entries+=("$entry")
  done
  mkdir -p "$to" && if ((${#entries[@]})); then ln -s "${entries[@]}" "$to"; fi
}

# diff on git repositories of the fixtures. A search of fixtures/examples/webapp is expensive, so `make test` has the cases on
# fixtures/examples/operator, and the hazards that need pods in sim/internal/history/tasktest/hazards_test.go.

setup() {
  load helpers
  load gate
  export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
  export GIT_AUTHOR_NAME=test GIT_AUTHOR_EMAIL=test@example.com GIT_COMMITTER_NAME=test GIT_COMMITTER_EMAIL=test@example.com
  unset GITHUB_BASE_REF
}

# repository FIXTURE [small] enters a new repository with a copy of the fixture, on a branch for the change.
repository() {
  cp -r "$checkout/fixtures/examples/$1" "$BATS_TEST_TMPDIR/$1"
  cd "$BATS_TEST_TMPDIR/$1"
  if [[ ${2:-} == small ]]; then shrink_operator .; fi
  git init --quiet --initial-branch=main
  commit "Add the operator"
  git switch --quiet --create topic
}

code=internal/controller/webapp.go
small=(--kind WebApp --budget 1 --histories 4 --jobs 1)
# These arguments run fixtures/examples/operator without its mistake.
correct=(--budget 1 --histories 1 --jobs 1 -- -mistake=)

commit() {
  git add --all
  git commit --quiet --allow-empty --message "$1"
}

# edit FILE OLD NEW replaces the first occurrence of a text, which must exist.
edit() {
  local text
  text=$(<"$1")
  [[ $text == *"$2"* ]] || fail "expected $2 in $1"
  printf '%s\n' "${text/"$2"/"$3"}" >"$1"
}

# behind_links reaches the checkout and the temporary files through symbolic links from now on.
behind_links() {
  mkdir "$BATS_TEST_TMPDIR/links"
  ln -s "$PWD" "$BATS_TEST_TMPDIR/links/checkout"
  ln -s "$BATS_TEST_TMPDIR" "$BATS_TEST_TMPDIR/links/tmp"
  cd "$BATS_TEST_TMPDIR/links/checkout"
  export TMPDIR=$BATS_TEST_TMPDIR/links/tmp
}

# assert_findings TITLE... expects exactly these new findings.
assert_findings() {
  local title
  assert_exit $(($# > 0))
  [[ $(grep -c '^   Replay' <<<"$output") == "$#" ]] || fail "expected $# findings in: $output"
  for title in "$@"; do
    assert_line --regexp "^[0-9]\. $title"
  done
}

add_pod_label() {
  edit "$code" 't.Labels, t.Annotations = selector(app), annotations' 't.Labels, t.Annotations = labels.Merge(selector(app), labels.Set{"tier": "web"}), annotations'
}

# rename_parts gives the ConfigMaps of fixtures/examples/operator other names.
rename_parts() { edit cmd/widgets.go '"%s-%d", w.Metadata.Name' '"%s-part%d", w.Metadata.Name'; }

# Only this test has the hazards of a Deployment and a Service.
# bats test_tags=night,commands
@test "one diff reports each of several changes, and begins with the field that leads to one of them" {
  repository webapp
  add_pod_label
  edit "$code" 'svc.Spec.Ports = ' 'svc.Spec.ClusterIP = "None"; svc.Spec.Ports = '
  edit "$code" '"web.example.com/issuer", tls.Issuer.Name' '"web.example.com/issuer", "issuer/"+tls.Issuer.Name'
  commit "Change the children"
  cd internal
  vmreplay diff "${small[@]}" --histories 2 --format json --accept deadbeef
  assert_exit 1
  assert_equal "$(json 'd.reports.flatMap(r => r.findings).map(f => `${f.cause.check} ${f.cause.why}`).sort()')" \
    $'pods-restart spec.template.metadata.labels\nwrite-refused spec.clusterIPs[0]'
  assert_equal "$(json 'd.differences.find(e => e.field == "spec.template.metadata.labels.tier").after')" web
  assert_regex "$(json 'd.differences.map(e => e.after).join()')" '(^|,)issuer/'
  [[ $stderr == *'deadbeef is accepted, but no new finding'* ]] || fail "$stderr"
}

@test "diff reports renamed children unless a commit accepts that, and then no difference for a refactoring, with the cached runs of the base" {
  repository operator small
  rename_parts
  local accepted=6ba267ef # the ID of what the rollback leaves behind
  commit "Rename the parts

Vmreplay-Accept: $accepted there is no way back"
  mkdir -p scenarios/own
  printf 'apiVersion: vmreplay/v1alpha1\nkind: Project\nscenarios: [scenarios/own]\n' >vmreplay.yaml # the base lacks both
  behind_links
  vmreplay diff --verbose --rollback --report "github,markdown=$BATS_TEST_TMPDIR/diff.md" "${correct[@]}"
  assert_exit 1
  refute_line --regexp '^warning'
  assert_line --regexp '^done .*make behaves differently; 1 new finding, 1 known'
  assert_line --regexp '^[0-9]\. The upgrade leaves ConfigMap example-0 behind'
  assert_line --regexp '^  - ConfigMap default/example-0$'
  [[ $stderr == *" file=cmd/widgets.go,line="* ]] || fail "expected an annotation in: $stderr"
  run cat "$BATS_TEST_TMPDIR/diff.md"
  assert_line --regexp "^- known .*rollback leaves ConfigMap example-part0 behind.*$accepted"
  assert_line '```diff'

  # The refactoring is partly committed, partly edited and partly untracked. diff must leave all that alone.
  git reset --quiet --hard main
  edit cmd/widgets.go 'o.visit(' 'o.askShop('
  edit cmd/widgets.go 'operator) visit(' 'operator) askShop('
  git commit --quiet --all --message "Rename a method"
  echo '// stashed' >>cmd/widgets.go
  git stash --quiet
  edit cmd/widgets.go '{"widget": w.Metadata.Name}' '{partLabel: w.Metadata.Name}'
  printf 'package main\n\nconst partLabel = "widget"\n' >cmd/labels.go
  state() { git --no-optional-locks status --porcelain --ignored && git stash list && git worktree list && cksum .git/index cmd/widgets.go; }
  local before
  before=$(state)
  vmreplay diff --verbose --fail-on-behaviour "${correct[@]}"
  assert_findings
  assert_line --regexp '^base +the merge base with main'
  assert_line --regexp 'the base: [1-9][0-9]* runs taken from the cache'
  assert_line --regexp '^ran +[1-9][0-9]* functions? ran with no difference seen'
  assert_line --regexp '^upgrade +[1-9] takeovers'
  refute_line --regexp '^(example|differs|fixed) '
  assert_equal "$(state)" "$before"
}

@test "try reports a hazard of the upgrade from the last release" {
  repository operator # not small, so that one upgrade has a webhook
  git tag v1.0.0
  edit config/crd/widgets.yaml $'spec:\n              type: object' $'spec:\n              type: object\n              required: [schedule]'
  edit config/samples/widget.yaml 'size: 1' 'size: 1, schedule: "0 * * * *"'
  commit "Require the schedule"
  vmreplay try --budget 1 --scenario widget-created --jobs 1 -- -mistake=
  assert_findings 'The new CRD rejects Widget objects'
  assert_output --partial 'spec.schedule is now required'
  assert_line --regexp '^   Replay +vmreplay diff v1.0.0'
}

@test "one diff reports a new mistake, one that is fixed, the lines that never ran, and the field that leads to a change" {
  repository operator
  remove_webhook .
  # Without other sizes and colors there are fewer scenarios. The new mistake shows when the Secret comes late.
  sed -i 's/shop: {type: string}/note: {type: string}/; s/maximum: 5/maximum: 1/; s/, enum: .*]//' config/crd/widgets.yaml
  commit "Add a note"
  # The base never removes its finalizer.
  edit cmd/widgets.go 'name == finalizer' 'name != finalizer'
  edit config/manager/manager.yaml 'value: stale' 'value: none'
  commit "Keep the finalizer"
  git checkout --quiet HEAD~1 -- .
  edit config/manager/manager.yaml 'value: stale' 'value: forgets'
  edit cmd/widgets.go '"leaving the parts as they are"' '"keeping the parts"'
  # The only history is the creation, so diff must find out from the condition that it has to set spec.note.
  edit cmd/widgets.go 'if maps.Equal(w.Status, status) {' 'var typed struct{ Spec struct{ Note any } }
	typed.Spec.Note = w.Spec["note"]
	if typed.Spec.Note != nil {
		status["reported"] = "noted"
	}
	if maps.Equal(w.Status, status) {'
  cd cmd
  vmreplay diff HEAD --budget 1 --histories 1 --jobs 1 --format json --accept deadbeef --report "markdown=$BATS_TEST_TMPDIR/diff.md"
  assert_exit 1
  assert_equal "$(json 'd.reports.flatMap(r => r.findings).map(f => f.id)')" 3317e466 # the ID of forgets
  assert_regex "$(json 'd.fixed.map(f => f.title)')" '^The deletion of Widget example never finishes$'
  assert_equal "$(json 'd.differences.find(e => e.field == "status.reported").after')" noted
  [[ $stderr == *'deadbeef is accepted, but no new finding'* ]] || fail "$stderr"
  output=$(<"$BATS_TEST_TMPDIR/diff.md")
  assert_output --regexp 'fixed[^[:alpha:]]+The deletion of Widget example'
  assert_output --regexp 'line [0-9]+ did not run: '
}

# The controller of Nodes sends no request until a Node joins or gets a label.
# bats test_tags=night,commands
@test "diff begins with a lost back-off for keys of a built-in kind, and fits in 40 lines" {
  repository webapp
  edit internal/controller/noderule.go $'err = nil\n\t}' $'err = nil\n\t}\n\tif err != nil {\n\t\treturn ctrl.Result{RequeueAfter: 5e9}, nil\n\t}'
  vmreplay diff
  assert_line --index 0 --regexp '^done .*Reconcile behaves differently'
  assert_line --regexp '^  - +is retried with back-off'
  assert_line --regexp '^  \+ +is requeued after 5s'
  refute_output --partial exercised
  (($(wc -l <<<"$output") <= 40)) || fail "expected at most 40 lines in: $output"
}

# Kubernetes' own controllers must not cause a difference.
# bats test_tags=night,commands
@test "diff reports no difference for a refactoring, and leaves the repository alone" {
  repository webapp
  edit "$code" 'r.budget(ctx, app)' 'r.ensureBudget(ctx, app)'
  edit "$code" 'WebApps) budget(' 'WebApps) ensureBudget('
  commit "Rename a method"
  echo '// stashed' >>"$code"
  git stash --quiet
  edit "$code" '"web.example.com/app": app.Name' 'appLabel: app.Name'
  printf 'package controller\n\nconst appLabel = "web.example.com/app"\n' >internal/controller/labels.go
  state() { git --no-optional-locks status --porcelain --ignored && git stash list && git worktree list && cksum .git/index "$code"; }
  local before
  before=$(state)
  vmreplay diff "${small[@]}" --fail-on-behaviour
  assert_findings
  assert_line --regexp '^base +the merge base with main'
  assert_line --regexp '^ran +[1-9][0-9]* functions? ran with no difference seen'
  assert_line --regexp '^upgrade +3 takeovers'
  refute_line --regexp '^(example|differs|fixed) '
  assert_equal "$(state)" "$before"
}

# bats test_tags=night,repeat
@test "diff begins with the field that leads to a change, and a second diff reuses the runs of the base" {
  repository webapp
  edit "$code" '"web.example.com/issuer", tls.Issuer.Name' '"web.example.com/issuer", "issuer/"+tls.Issuer.Name'
  local flags=("${small[@]}" --histories 2 --fail-on-behaviour --verbose --format json)
  vmreplay diff "${flags[@]}"
  assert_exit 1
  assert_regex "$(json 'd.differences.map(e => e.after).join()')" '^issuer/'
  local first=$output
  vmreplay diff "${flags[@]}"
  assert_output "$first"
  assert_regex "$stderr" 'the base: [1-9][0-9]* runs taken from the cache, 0 made'
}

@test "diff searches nothing for comments, fails if only the base starts, and asks if neither revision does" {
  repository operator small
  echo '// The end.' >>cmd/widgets.go
  echo 'Widgets' >NOTES.md
  vmreplay diff "${correct[@]}"
  assert_exit 0
  assert_line --index 0 --regexp '^done +no function has changed.*nothing was searched'
  edit cmd/main.go 'flag.Parse()' 'flag.Parse(); panic("no licence")'
  vmreplay diff "${correct[@]}"
  assert_exit 1
  assert_output --partial 'the operator starts only on the base'
  commit "Exit at once"
  echo '# The end.' >>config/manager/manager.yaml
  vmreplay diff HEAD "${correct[@]}"
  assert_exit 3
  assert_line --regexp '^question '
  assert_line --regexp '^not run +the operator does not start'
}

@test "diff says what to do if there is no usable base" {
  repository operator
  vmreplay diff
  assert_exit 0
  assert_output --partial 'nothing to compare'
  vmreplay diff no-such-branch
  assert_exit 2
  [[ $stderr == *'"no-such-branch", which is no commit, branch or tag'* ]] || fail "$stderr"
  git rm -rq cmd
  commit "Remove the program"
  git revert --no-edit HEAD
  vmreplay diff HEAD~1
  assert_exit 2
  [[ $stderr == *'found no main function'*'Name a base'* && $stderr != *vmreplay-base* ]] || fail "$stderr"
  echo 'func {' >>cmd/widgets.go
  commit "Break the build"
  git revert --no-edit HEAD
  vmreplay diff HEAD~1 "${correct[@]}"
  assert_exit 2
  [[ $stderr == *'in cmd:'*widgets.go*'Name a base'* ]] || fail "$stderr"
}

@test "diff says which scenarios of a tree with a binding a change fixes and breaks" {
  small_tree
  cd "$work/tree"
  git init --quiet --initial-branch=main
  commit "Add the controller"
  git apply ../patches/0001-source.diff
  commit "Set the source"
  local flags=(--package ./ctl --binding ../binding_test.go --scenarios ../scenarios)
  sed -i.bak '/^verdicts/,$d' ../scenarios/*.yaml
  vmreplay diff HEAD~1 "${flags[@]}"
  assert_findings 'target passes on neither revision'
  assert_line --regexp "^done .*1 of the project's 2 scenarios failed"
  assert_output --regexp $'fixed +1 scenario[^\n]*\n  source: [^\n]*\nfailing +1 scenario[^\n]*\n  target: '
  rm ../scenarios/target.yaml
  vmreplay diff HEAD~1 "${flags[@]}"
  assert_findings
  assert_line --regexp '^done +Source behaves differently; the change fixes 1 scenario and breaks none'
  vmreplay diff HEAD~1 "${flags[@]/--scenarios/--prove}"
  assert_exit 0
  assert_line --regexp '^proven +source: red on the base'
  git apply --reverse ../patches/0001-source.diff
  vmreplay diff "${flags[@]}"
  assert_findings 'The change breaks source'
}

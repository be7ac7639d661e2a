# try reports each mistake of fixtures/cache exactly once, under a title that names it, and nothing else.

setup() {
  load helpers
  load gate
  cd "$checkout/fixtures/cache"
}

search=(--budget 10 --upgrade-from none)

# finds_once MISTAKE TEXT expects exactly one finding, and the text in the output.
finds_once() {
  vmreplay try "${search[@]}" -- "--mistake=$1"
  assert_exit 1
  assert_line --regexp '^done +1 new finding,'
  assert_output --partial "$2"
}

@test "a search finds nothing in the correct cache" {
  vmreplay try --budget 30 --upgrade-from none
  assert_exit 0
}

@test "a search reports ignored-field once" {
  finds_once ignored-field 'The field spec.maxClients of the Cache has no effect'
}

@test "a search reports wrong-source once" {
  finds_once wrong-source 'The value of spec.resources is used in place of'
}

@test "a search reports false-is-unset once" {
  finds_once false-is-unset 'A write of the operator turns spec.journal: false'
}

@test "a search reports optional-required once" {
  finds_once optional-required 'with spec.tls but without spec.tls.secretName'
}

@test "a search reports other-namespace once" {
  finds_once other-namespace 'PersistentVolumeClaim data-main-0 is changed because of'
}

@test "a search reports claim-not-grown once" {
  finds_once claim-not-grown 'PersistentVolumeClaim data-main-0 does not grow'
}

@test "a search reports duplicate-condition once" {
  finds_once duplicate-condition 'lists the condition Ready more than once'
}

@test "a search reports ready-lies once" {
  finds_once ready-lies 'stays ready although none of its pods is'
}

@test "a search reports failed-job-blocks once" {
  finds_once failed-job-blocks 'The schedule ends after Job'
}

@test "a search reports masked-annotation once" {
  finds_once masked-annotation 'ServiceAccount main-server keeps an old value'
}

@test "a search reports owner-lost once" {
  finds_once owner-lost 'never gets its metadata.ownerReferences'
}

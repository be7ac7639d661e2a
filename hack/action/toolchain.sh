# shellcheck shell=bash
# actions/setup-go always exports GOTOOLCHAIN=local. With that value, the go command cannot get the Go that go.mod needs, and
# vmreplay cannot replace a Go that its patches do not fit. $TOOLCHAIN replaces only that value.
[[ ${GOTOOLCHAIN:-} != local ]] || export GOTOOLCHAIN=${TOOLCHAIN:-auto}

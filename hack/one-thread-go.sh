#!/usr/bin/env bash
# Writes a program named go into a folder. It starts the real go command with one thread, unless GOMAXPROCS is set.
# The tests build about 170 operators while other tests keep both cores busy, and with a second thread each build needs
# a tenth more CPU time. GOMAXPROCS in the tests' environment would also keep vmreplay's own runs from overlapping.
# usage: hack/one-thread-go.sh FOLDER
set -euo pipefail

mkdir -p "$1"
cat >"$1/go.new" <<END
#!$BASH
# A program that the go command runs would inherit the setting.
[[ \$1 == run || \$1 == test && \$2 != -c ]] || export GOMAXPROCS=\${GOMAXPROCS:-1}
exec $(printf %q "$(go env GOROOT)/bin/go") "\$@"
END
chmod +x "$1/go.new"
mv "$1/go.new" "$1/go"

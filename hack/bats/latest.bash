# Helpers for the tests that update libraries to their latest releases.

# pin_pprof keeps the module in the current folder at the example's version of pprof. Ginkgo asks for a recent commit of
# pprof, which a mirror may not have yet.
pin_pprof() {
  local pprof=github.com/google/pprof
  go mod edit -replace "$pprof=$pprof@$(awk -v module=$pprof '$1 == module { print $2 }' "$checkout/fixtures/examples/suite/go.mod")"
}

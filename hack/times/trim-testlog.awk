# Trims the log in which a test binary lists its inputs for go test. go test resolves the links in the path of every line,
# which takes seconds for a package that builds operators. CHECKOUT is the real path of the checkout, and LINKED the path
# through which the test has reached it, which may have a symbolic link.

function isBelow(path, root) { return index(path "/", root "/") == 1 }
function isInCheckout(path) { return isBelow(path, ENVIRON["CHECKOUT"]) || isBelow(path, ENVIRON["LINKED"]) }

BEGIN { folder = ENVIRON["CHECKOUT"] }
{ path = substr($0, length($1) + 2); base = path ~ /^\// ? "" : folder }

$1 == "chdir" { folder = path; print; next }

# go test ignores the files outside the checkout. A test must not read a file of the checkout through a link or a relative
# path that begins outside, or an edit of that file would not run the test again.
($1 == "open" || $1 == "stat") && !isInCheckout(base == "" ? path : base) { next }

# Some tests look for the root of a repository, and so read the times of the checkout and of .git, which every git status changes.
path == ENVIRON["CHECKOUT"] || path == ENVIRON["CHECKOUT"] "/.git" { next }

!seen[base, $0]++

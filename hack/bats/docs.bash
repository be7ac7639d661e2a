# Runs the code blocks of a Markdown page in order, as a reader would. Load this file after helpers.
#
#   ```sh       Each line is a command.
#   ```console  A line that starts with "$ " is a command, and the lines below it are its standard
#               output. A line "..." stands for any number of lines, and a trailing "..." for the
#               rest of a line. Indentation is ignored.
#   any other   The first line is a comment with a path, and the block is saved there.
#
# A command must exit with 0, unless it has a comment that ends with "exit code N". A block that
# fits none of these forms fails the test.

# split_blocks PAGE DIR writes each code block of a page to DIR/LINE.LANGUAGE.
split_blocks() {
  mkdir -p "$2"
  awk -v dir="$2" '
    !inside && $1 ~ /^```/ { inside = 1; match($0, /^ */); indent = RLENGTH; file = sprintf("%s/%04d.%s", dir, NR, substr($1, 4)); next }
    inside && $1 == "```" { inside = 0; close(file); next }
    inside { print substr($0, indent + 1) > file }
  ' "$1"
}

# page_block PAGE START prints the code block of a page that starts with START.
page_block() {
  local dir block
  dir=$(mktemp -d "$BATS_TEST_TMPDIR/blocks.XXXXXX")
  split_blocks "$checkout/$1" "$dir"
  for block in "$dir"/*; do
    if [[ $(<"$block") == "$2"* ]]; then
      cat "$block"
      return
    fi
  done
  fail "$1: expected a block that starts with: $2"
}

# run_page PAGE [START...] runs a page of the checkout, beginning in the working directory. It skips
# the blocks that begin with a START, which the caller must test in another way.
run_page() {
  local page=$1 dir block start ran=0
  shift
  [[ $page == /* ]] || page=$checkout/$page
  dir=$(mktemp -d "$BATS_TEST_TMPDIR/blocks.XXXXXX")
  split_blocks "$page" "$dir"
  for block in "$dir"/*; do
    for start in "$@"; do
      [[ $(<"$block") != "$start"* ]] || continue 2
    done
    run_block "$block" || fail "in the block at $page:${block##*/}" || return
    ran=$((ran + 1))
  done
  ((ran > 0)) || fail "$page: expected a block to run, found none"
}

# run_part PAGE FROM TO [START...] is run_page for the part of a page from the heading FROM up to the heading TO.
# An empty FROM is the start of the page, and an empty TO its end.
run_part() {
  local part
  part=$(mktemp -d "$BATS_TEST_TMPDIR/part.XXXXXX")/${1##*/}
  # The other lines become empty, so that a failure names the line of the page.
  awk -v from="$2" -v to="$3" '
    BEGIN { started = from == "" }
    /^#+ / { title = $0; sub(/^#+ /, "", title); if (title == from) started = 1; if (started && title == to) ended = 1 }
    { print (started && !ended ? $0 : "") }
    END { exit !(started && (ended || to == "")) }
  ' "$checkout/$1" >"$part" || fail "$1: expected the heading '$2', and after it '$3'" || return
  run_page "$part" "${@:4}"
}

# run_block FILE runs or saves one block.
run_block() {
  local block_lines line command='' shown=''
  mapfile -t block_lines <"$1"
  case $1 in
  *.sh)
    for line in "${block_lines[@]}"; do
      run_command "$line" || return
    done
    ;;
  *.console)
    [[ ${block_lines[0]} == '$ '* ]] || fail "expected a command, found: ${block_lines[0]}" || return
    for line in "${block_lines[@]}" '$ '; do
      if [[ $line != '$ '* ]]; then
        shown+=$line$'\n'
        continue
      fi
      if [[ -n $command ]]; then
        run_command "$command" && assert_shown "$shown" || return
      fi
      command=${line#'$ '} shown=''
    done
    ;;
  *)
    [[ ${block_lines[0]} =~ ^(#|//)\ ([^ ]+\.[a-z]+)$ ]] || fail "nothing runs the block that starts with: ${block_lines[0]}" || return
    mkdir -p "$(dirname "${BASH_REMATCH[2]}")" && cp "$1" "${BASH_REMATCH[2]}"
    ;;
  esac
}

# run_stage CONTEXT ROOT runs the only stage of CONTEXT/Dockerfile without Docker, with ROOT as the root of the image. Build
# arguments come from the environment, and the caches of the test stand in for cache mounts.
run_stage() {
  local instruction rest
  # shellcheck disable=SC2162 # a backslash continues the line, as in a Dockerfile
  while read instruction rest; do
    case $instruction in
    FROM) ;;
    ARG) [[ -n ${!rest} ]] ;;
    WORKDIR) mkdir -p "$2$rest" && cd "$2$rest" ;;
    COPY) cp -RP "$1/${rest% *}" "${rest#* }" ;;
    RUN) sh -c "$(sed -E 's/^(--mount=type=cache,[^ ]+ +)+//' <<<"$rest")" </dev/null ;;
    *) false ;;
    esac || fail "in the instruction $instruction $rest" || return
  done <"$1/Dockerfile"
}

# add_flags START FLAG... gives further flags to every later command of a page that begins with START. A test uses it to
# make a search smaller than a reader's. The command must still print what the page shows.
add_flags() {
  declare -gA added_flags
  added_flags[$1]=${*:2}
}

# run_command LINE runs one command of a page and checks its exit code.
run_command() {
  local want=0 start
  for start in "${!added_flags[@]}"; do
    # The flags go last, where they override those of the page, but before the operator's arguments and the comment.
    [[ $1 != "$start"* ]] || set -- "$(sed -E "s/ -- | +#|$/ ${added_flags[$start]}&/" <<<"$1")"
  done
  if [[ $1 =~ \ #\ .*exit\ code\ ([0-9])$ ]]; then
    want=${BASH_REMATCH[1]}
  fi
  case $1 in
  "cd "* | "export "*) eval "$1" && status=0 output='' stderr='' || return ;;
  "vmreplay watch "*) run --separate-stderr watch_once "$1" ;;
  "make test "*) run --separate-stderr make --dry-run test ;; # make test runs this suite
  "go test -short ./... "*) run --separate-stderr go list ./... ;; # and these tests too
  *) run --separate-stderr bash -o pipefail -c "$1" ;;
  esac
  assert_exit "$want" || fail "command: $1"
}

# watch_once COMMAND starts vmreplay watch, and interrupts it once it serves the report.
watch_once() {
  local log=$BATS_TEST_TMPDIR/watch.log pid
  bash -c "exec $1" >"$log" 2>&1 3>&- &
  pid=$!
  until grep -q 'the report is at' "$log" || ! kill -0 "$pid"; do sleep 0.1; done
  kill -INT "$pid"
  cat "$log"
  wait "$pid"
}

# assert_shown TEXT compares $output with the output that a page shows.
assert_shown() {
  node -e '
    const lines = text => text.split("\n").map(line => line.trim()).filter(line => line !== "");
    const quote = text => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
    const pattern = lines(process.argv[1].slice(1)).map(line =>
      line === "..." ? "(?:.*\n)*" : line.endsWith("...") ? quote(line.slice(0, -3).trimEnd()) + ".*\n" : quote(line) + "\n");
    const output = lines(require("fs").readFileSync(0, "utf8")).map(line => line + "\n");
    process.exit(new RegExp("^" + pattern.join("") + "$").test(output.join("")) ? 0 : 1);
  ' ":$1" <<<"$output" || fail "the page shows:"$'\n'"$1"$'\n'"the command prints:"$'\n'"$output"
}

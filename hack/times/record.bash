# record_cpu_time KIND NAME appends a line to the file $CPU_TIMES, if that is set: the CPU seconds of
# this shell and of the processes that it has waited for, then KIND and NAME, separated by tabs.
record_cpu_time() {
  [[ -n ${CPU_TIMES:-} ]] || return 0
  local spent=$CPU_TIMES.$$
  times >"$spent" # in a pipe, times would describe a new subshell
  LABEL=$1$'\t'$2 LC_ALL=C awk -F '[ms ]+' '
    { gsub(/,/, "."); seconds += 60 * ($1 + $3) + $2 + $4 }
    END { printf "%.1f\t%s\n", seconds, ENVIRON["LABEL"] }' "$spent" >>"$CPU_TIMES"
  rm "$spent"
}

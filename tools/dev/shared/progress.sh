# Turns ninja's output into a progress line with an estimate of the remaining time. Sourced by shell.sh.

progress_format='@progress %f %t %e '  # finished steps, all steps, elapsed seconds

# remaining_time <finished> <total> <elapsed seconds>: assumes that the remaining steps take as long as the finished ones did on average.
remaining_time() {
  local seconds=$((($2 - $1) * $3 / $1))
  if [ "$seconds" -ge 90 ]; then echo "about $(((seconds + 30) / 60)) min left"; else echo "about $(((seconds + 9) / 10 * 10)) s left"; fi
}

# Rewrites one line on a terminal, and prints a line for each tenth elsewhere. A build of a few seconds prints none.
show_progress() {
  local line finished total elapsed tenth=0 erase=
  [ ! -t 1 ] || erase=$'\r\e[K'
  while IFS= read -r line; do
    case $line in
      "@progress "*) read -r _ finished total elapsed _ <<<"$line" ;;
      "ninja: Entering"* | "ninja: no work"*) continue ;;
      *) printf '%s%s\n' "$erase" "$line"; continue ;;
    esac
    elapsed=${elapsed%[.,]*}
    ((elapsed >= 5 && finished > 0 && finished < total)) || continue
    line="     compiling: $((100 * finished / total)) %, $(remaining_time "$finished" "$total" "$elapsed")"
    if [ -n "$erase" ]; then
      printf '%s%s' "$erase" "$line"
    elif ((10 * finished / total > tenth)); then
      tenth=$((10 * finished / total))
      printf '%s\n' "$line"
    fi
  done
  printf '%s' "$erase"
}

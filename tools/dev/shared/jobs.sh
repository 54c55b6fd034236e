#!/usr/bin/env bash
# Prints the default number of parallel jobs: one for each processor that the affinity and the cgroup quota allow, if the memory suffices.
# usage: jobs.sh [ROOT]; tests pass a directory that holds their own /proc and /sys.
set -euo pipefail
root=${1:-}
job_bytes=$((2500 * 1000 * 1000))  # the largest compiler process

# cgroups <controller>: the directories of this process's cgroups and of their ancestors, in versions 1 and 2.
cgroups() {
  local controllers path
  [ -r "$root/proc/self/cgroup" ] || return 0
  while IFS=: read -r _ controllers path; do
    [[ -z $controllers || ,$controllers, == *,$1,* ]] || continue
    while :; do
      echo "$root/sys/fs/cgroup/${controllers:+$1}$path"
      [[ $path == */* ]] || break
      path=${path%/*}
    done
  done <"$root/proc/self/cgroup"
}

# contents <file>...: of those that exist, on one line.
contents() {
  local file
  for file; do [ ! -r "$file" ] || printf '%s ' "$(<"$file")"; done
}

# lower_to <jobs>
lower_to() { jobs=$(($1 < 1 ? 1 : $1 < jobs ? $1 : jobs)); }

jobs=$(env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc 2>&- || getconf _NPROCESSORS_ONLN)
memory_kb=$(contents "$root/proc/meminfo" | sed -n 's/^MemTotal: *\([0-9]*\).*/\1/p')
[ -z "$memory_kb" ] || lower_to $((memory_kb * 1024 / job_bytes))
while read -r group; do
  # Without a limit, the quota is `max` or -1.
  read -r quota period <<<"$(contents "$group"/cpu.{max,cfs_quota_us,cfs_period_us})"
  [[ ! $quota =~ ^[0-9]+$ ]] || lower_to $(((quota + period - 1) / period))
done < <(cgroups cpu)
while read -r group; do
  read -r limit <<<"$(contents "$group"/memory.{max,limit_in_bytes})"
  [[ ! $limit =~ ^[0-9]+$ ]] || lower_to $((limit / job_bytes))
done < <(cgroups memory)
echo "$jobs"

#!/bin/sh
# Fails if a rolling update would cost the coordinators their quorum.   usage: quorum-check.sh STATEFULSET
#
# Kubernetes restarts coordinator 3 first and waits for it, but checks neither the other two nor the disruption budget.
# So 1 and 2 must be ready, while 3 may be down, as it is after a failed upgrade.
name=$1 any_ready=
for pause in 0 2 4 8 16; do
  sleep $pause
  blocking=
  for number in 1 2 3; do
    if timeout 5 wget -q -Y off -O - "http://$name-$number.$name:9090/ready"; then
      echo " ($name-$number)"
      any_ready=yes
    elif [ $number != 3 ]; then
      blocking="$blocking $name-$number"
    fi
  done
  [ -n "$blocking" ] || exit 0
done
# The update may be the repair. Tools such as Argo CD also run this hook before the first installation.
if [ -z "$any_ready" ]; then
  echo "Warning: no coordinator is ready or reachable, so the update continues without a quorum check." >&2
  exit 0
fi
echo "Error: restarting $name-3 would lose the quorum. Not ready:$blocking. Hint: repair that first, or pass --no-hooks to accept an outage." >&2
exit 1

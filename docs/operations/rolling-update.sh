#!/bin/sh
# Replaces the application on one node after the other, and stops at the first one that does not come back.
#
#   rolling-update.sh app-1.4.jar app-3.internal app-2.internal app-1.internal
#
# Needs ssh to each node, as a user who may use sudo there, with curl; and jq here.
set -eu

jar=$1
shift
endpoint=http://127.0.0.1:8081/actuator/omnipaxos
indicator=http://127.0.0.1:8081/actuator/health/omnipaxosSync
seconds=${SECONDS_TO_WAIT:-120}
# More than an election timeout: only then does a node that was restarted grant the leader its lease.
between=${SECONDS_BETWEEN:-5}

in_sync() {
  response=$(ssh "$1" "curl -sS -m 5 -w ' %{http_code}' $indicator" </dev/null 2>/dev/null) || return 1
  case $response in
    *' 404') follows_leader "$1" ;;
    *) printf '%s' "$response" | grep -q '"status" *: *"UP"' ;;
  esac
}

# For an application that does not expose the indicator.
follows_leader() {
  echo "$1 does not expose omnipaxosSync: cannot check that it has caught up, so allow for that in SECONDS_BETWEEN" >&2
  response=$(ssh "$1" "curl -fsS -m 5 $endpoint" </dev/null 2>/dev/null) && [ -n "$response" ] || return 1
  printf '%s' "$response" |
    jq -e '.phase == "ACCEPT" and .leader != null and .withoutVote == null' >/dev/null 2>&1
}

await_in_sync() {
  waited=0
  until in_sync "$1"; do
    if [ "$waited" -ge "$seconds" ]; then
      echo "$1 is not in sync with a leader after ${seconds} s; the update stops here" >&2
      exit 1
    fi
    sleep 1
    waited=$((waited + 1))
  done
  echo "$1 is in sync"
}

for node in "$@"; do
  # Stopping this node while another is down would lose the quorum.
  for other in "$@"; do
    [ "$other" = "$node" ] || await_in_sync "$other"
  done
  scp -q "$jar" "$node:/tmp/app.jar.new"
  ssh "$node" 'sudo systemctl stop omnipaxos-app &&
    sudo install -m 0644 /tmp/app.jar.new /opt/omnipaxos-app/app.jar &&
    rm /tmp/app.jar.new &&
    sudo systemctl start omnipaxos-app' </dev/null
  await_in_sync "$node"
  sleep "$between"
done

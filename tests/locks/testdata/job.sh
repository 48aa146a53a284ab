# Usage: job.sh DIRECTORY NODE
# Every process of the job holds a file lock, which all nodes share. It is free only when the last one has exited.
trap '' HUP TERM
exec 9>>"$1/witness"
flock -n 9 || echo overlap >>"$1/starts"
(setsid sh -c 'while [ ! -e "$0" ]; do (sleep 0.3 &); sleep 0.1; done' "$1/end.$2" &)
echo "$2 $COROSYNC_LOCK_TOKEN" >>"$1/starts"
exec sleep 3600

#!/bin/sh
# A check on a few machines, with Open MPI:  ssh.sh HOSTS FOLDER raft --servers 5 --max-term 4
#
# The file HOSTS has a line for each machine, with its number of ranks: `host-a slots=2`. Each must
# let you in by ssh without a password, and have the same program at the same place. FOLDER is for
# the checkpoint, on a file system that all of them share. Run it again and it goes on.
# SIGUSR2 stops it with a checkpoint. MPICH's mpiexec dies of that signal: send it SIGTERM.
set -eu
hosts=$1
folder=${2%/}
shift 2
if [ -e "$folder/checkpoint.json" ]; then
  set -- resume "$folder"
else
  set -- check "$@" --checkpoint "$folder"
fi
exec mpirun --hostfile "$hosts" --bind-to none \
  "$(command -v scrutineer)" "$@" --spill /var/tmp --json "$folder.json"

#!/bin/sh
# A check as a job of Slurm:  sbatch slurm.sh FOLDER raft --servers 5 --max-term 4
#
# FOLDER is for the checkpoint, on a file system that all machines share. Ten minutes before its
# time is up the job writes one, and ends with status 2. Submit it again and it goes on.
# Slurm sends that signal to the ranks. If you replace srun by MPICH's mpiexec, which dies of
# SIGUSR2, ask for --signal=B:TERM@600.
#SBATCH --nodes=4
#SBATCH --ntasks-per-node=4
#SBATCH --cpus-per-task=16
#SBATCH --mem=0
#SBATCH --time=12:00:00
#SBATCH --signal=USR2@600
set -eu
folder=${1%/}
shift
if [ -e "$folder/checkpoint.json" ]; then
  set -- resume "$folder"
else
  set -- check "$@" --checkpoint "$folder"
fi
# `srun --mpi=list` says what your cluster has. Levels go to a disk of each machine.
exec srun --mpi=pmix --cpus-per-task="$SLURM_CPUS_PER_TASK" \
  scrutineer "$@" --spill "${TMPDIR:-/var/tmp}" --json "$folder.json"

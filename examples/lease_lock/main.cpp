// A program that checks the lease: all that scrutineer does for Raft, for this protocol.
#include <scrutineer/scrutineer.h>

#include "lease_lock.h"

int main(int argc, char** argv) {
  return scrutineer::run(argc, argv, scrutineer::serve<lease_lock::LeaseLock>());
}

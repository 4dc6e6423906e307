// A program that checks the ring election: all that scrutineer does for Raft, for this protocol.
#include <scrutineer/scrutineer.h>

#include "ring.h"

int main(int argc, char** argv) {
  return scrutineer::run(argc, argv, scrutineer::serve<ring::Ring>());
}

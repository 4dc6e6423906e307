// A program for a protocol of one's own, with all that `scrutineer` has: check, suite, resume,
// simulate, show, replay, why-not, explore, every format.
//
//   int main(int argc, char** argv) {
//     return scrutineer::run(argc, argv, scrutineer::serve<MyElection>());
//   }
#pragma once

#include "checks/protocols/own_model.h"
#include "properties/served_protocol.h"

namespace scrutineer {

/// Carries out the command line for this protocol alone, and returns the exit status. Throws
/// nothing. To be called once.
int run(int argc, char** argv, ServedProtocol protocol);
/// The same for a model that is no protocol of nodes and messages.
int run(int argc, char** argv, OwnDescription model);

}  // namespace scrutineer

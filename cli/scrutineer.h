// Scrutineer's public header, installed as <scrutineer/scrutineer.h>. `docs/cpp-api.md` says which
// names are public; all others may change with any version.
//
// A protocol of your own gets the whole program (check, suite, simulate, replay and the rest):
//
//   int main(int argc, char** argv) {
//     return scrutineer::run(argc, argv, scrutineer::serve<MyElection>());
//   }
//
// A bare model gets it through `own_model<MyModel>()`, or you call `check` and `simulate` yourself.
#pragma once

#include "checks/protocols/own_model.h"
#include "checks/report/plain_text.h"
#include "checks/safety/model_check.h"
#include "checks/safety/simulation.h"
#include "checks/subject/exit_status.h"
#include "model/bit_layout.h"
#include "model/transition_system.h"
#include "properties/property.h"
#include "properties/served_protocol.h"

namespace scrutineer {

/// Carries out the command line for this protocol alone, and returns the exit status. Call it once.
/// It throws nothing, and needs the library scrutineer::program.
int run(int argc, char** argv, ServedProtocol protocol);
/// Does the same for a bare model.
int run(int argc, char** argv, OwnDescription model);

}  // namespace scrutineer

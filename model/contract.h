// What a function requires of its caller, as a check. A broken contract is a fault of Scrutineer:
// the command ends with exit status 70, and never with a verdict.
//
// The checks are on in every build, so keep them out of the loops that run for each state.
#pragma once

#include <stdexcept>
#include <string>

namespace scrutineer {

class BrokenContract : public std::logic_error {
 public:
  BrokenContract(const char* function, const char* condition)
      : std::logic_error(std::string(function) + " requires " + condition) {}
};

}  // namespace scrutineer

#define SCRUTINEER_REQUIRES(condition) \
  ((condition) ? void() : throw ::scrutineer::BrokenContract(__func__, #condition))

// Protocol files out of thin air: whatever is in one, it is read or refused, and its rules run on
// all that they reach. `./bootstrap fuzz` builds this with clang's libFuzzer and runs it.
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>

#include "model/packed/tables.h"
#include "properties/lua/protocol_file.h"

namespace {

using namespace scrutineer;

void run_rules(const std::string& text) {
  const ServedProtocol protocol = read_protocol("fuzz.lua", text);
  kit::Bounds bounds;
  bounds.servers = 2;
  kit::GuardList guards;
  for (const Setting& setting : protocol.settings) guards.settings.push_back(setting.min);
  const kit::Extent extent{bounds.servers, 1};
  const kit::Tables tables(kit::Machine(protocol.protocol(extent, guards), bounds));
  const kit::World first = tables.machine().initial();
  for (const auto& property : protocol.properties(extent)) {
    if (property.holds) (void)property.holds(first);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  try {
    run_rules(std::string(reinterpret_cast<const char*>(bytes), size));
  } catch (const std::runtime_error&) {     // what is wrong with the file, or too large
  } catch (const std::invalid_argument&) {  // names that two things have
  } catch (const kit::OutOfRange&) {
  }
  return 0;
}

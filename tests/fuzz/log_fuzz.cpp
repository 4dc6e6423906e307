// Logs and mapping files out of thin air: whatever is in them, they are read and judged, or
// refused.
// `./bootstrap fuzz` builds this with clang's libFuzzer and runs it.
//
// An input is up to four logs, each behind a line "===". If it begins as a mapping file does, that
// comes first, and the logs are read with it alone.
#include <cstddef>
#include <cstdint>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "audit/verdict/judgement.h"
#include "cli/files/toml_file.h"

namespace {

using namespace scrutineer::audit;

std::vector<std::string> parts_of(std::string_view text) {
  constexpr std::string_view between = "\n===\n";
  constexpr std::size_t parts_max = 5;
  std::vector<std::string> parts;
  while (parts.size() + 1 < parts_max) {
    const std::size_t end = text.find(between);
    if (end == std::string_view::npos) break;
    parts.emplace_back(text.substr(0, end));
    text.remove_prefix(end + between.size());
  }
  parts.emplace_back(text);
  return parts;
}

void judge(const std::vector<std::string>& parts) {
  const bool has_format = parts.front().starts_with("name") || parts.front().starts_with("#");
  std::vector<LogFormat> formats = known_log_formats();
  if (has_format && scrutineer::cli::toml_fault(parts.front())) return;  // as the command does
  if (has_format) formats = {parse_log_format(parts.front(), "fuzz.toml")};
  LogReader reader(std::move(formats), "");
  for (std::size_t k = has_format ? 1 : 0; k < parts.size(); ++k) {
    std::istringstream in(parts[k]);
    reader.read(in, "n" + std::to_string(k) + ".log");
  }
  (void)audit_logs(reader.take());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  try {
    judge(parts_of({reinterpret_cast<const char*>(bytes), size}));
  } catch (const FormatFault&) {  // what is wrong with a mapping file
  }
  return 0;
}

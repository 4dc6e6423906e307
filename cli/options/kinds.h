// What the value of each option is, by the option's name, which means the same in nearly every
// command: the word for it in --help and the manual page, its group there, and the values that
// completion offers.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace scrutineer::cli {

struct OptionKind {
  std::string value;  // "SIZE", "FILE"; empty: the option takes none
  std::string group;
  std::vector<std::string> words;  // what the value may be, where that is a list
  [[nodiscard]] bool is_file() const;
};

/// Of an option ("--json"), or of a positional ("TARGET"), of this command.
[[nodiscard]] OptionKind kind_of(const std::string& option, const std::string& command);

/// Gives all options of a command their words and groups in --help.
void label_options(CLI::App& command);

/// A setting and the values that have names; none for integers.
struct SettingWords {
  std::string key;
  std::vector<std::string> values;
};
[[nodiscard]] std::vector<SettingWords> setting_words();

}  // namespace scrutineer::cli

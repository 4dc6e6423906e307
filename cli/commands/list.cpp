// `scrutineer list`: the variants, settings, properties and formats that a user can choose.
#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checks/subject/exit_status.h"
#include "cli/commands/commands.h"
#include "cli/files/node_programs.h"
#include "cli/files/protocols.h"
#include "cli/options/target.h"
#include "cli/system/errors.h"
#include "model/lua/prelude.h"
#include "model/time_settings.h"
#include "model/user_text.h"
#include "traces/formats/format_list.h"

namespace scrutineer::cli {
namespace {

std::vector<const Subject*> listed;

// The texts of all protocols. Where there are several, each says whose it is.
template <class List>
std::string of_each(std::string_view what, std::string_view remark, const List& list) {
  std::string text;
  for (const Subject* protocol : listed) {
    const std::string part = list(*protocol);
    if (part.empty()) continue;
    const std::string owner =
        protocol == listed.front() ? "" : fmt::format(" of {}", protocol->name);
    text += fmt::format("{}{}{}{}\n{}", text.empty() ? "" : "\n", what, owner, remark, part);
  }
  return text;
}

std::string list_models() {
  std::string text = "models\n";
  for (const Subject* protocol : listed) {
    text += fmt::format("  {:<7} {}\n", protocol->name, printable(protocol->sentence));
  }
  return text;
}

// Families are in the order of their first members.
std::vector<Variant> by_family(std::span<const Variant> variants) {
  std::vector<Variant> all(variants.begin(), variants.end());
  std::ranges::stable_sort(all, {}, [&](const Variant& one) {
    return std::ranges::find(variants, one.family, &Variant::family);
  });
  return all;
}

std::string list_variants() {
  return of_each("variants", "", [](const Subject& protocol) {
    std::string text;
    const Settings defaults(protocol.settings);
    std::size_t width = 25;
    for (const Variant& variant : protocol.variants) width = std::max(width, variant.name.size());
    std::string_view family;
    for (const Variant& variant : by_family(protocol.variants)) {
      if (std::exchange(family, variant.family) != variant.family) {
        text += fmt::format("\n {}:\n", family);
      }
      text += fmt::format("  {:<{}} {}\n", variant.name, width, printable(variant.sentence));
      const std::string settings = differences(variant.settings, defaults);
      if (!settings.empty()) text += fmt::format("  {:<{}}   settings: {}\n", "", width, settings);
      if (!variant.source.empty()) {
        text += fmt::format("  {:<{}}   source: {}\n", "", width, printable(variant.source));
      }
    }
    return text;
  });
}

std::string list_settings() {
  const std::string rows =
      of_each("settings", " (--set KEY=VALUE, or in a file)", [](const Subject& protocol) {
        std::string text;
        for (const Setting& setting : protocol.settings) {
          text += fmt::format("  {:<32} {}\n", setting.key, printable(setting.sentence));
          text += fmt::format("  {:<32}   {}; default {}\n", "", accepted_values(setting),
                              value_with_unit(setting, setting.usual));
        }
        return text;
      });
  return rows +
         fmt::format("  {:<32} {}\n", "variant", "in a file only: the variant to begin with");
}

void add_source(std::string& text, std::string_view source) {
  if (!source.empty()) text += fmt::format("  {:<20} source: {}\n", "", printable(source));
}

std::string list_properties() {
  return of_each(
      "properties", " (* marks the defaults of --property)", [](const Subject& protocol) {
        std::string text;
        for (const PropertyText& property : protocol.properties) {
          const auto [is_default, obstacle] = protocol.standing_of(property);
          text += fmt::format("{} {:<18} {}: {}\n", is_default ? " *" : "  ", property.name,
                              property_kind_name(property.kind), printable(property.sentence));
          if (!obstacle.empty()) text += fmt::format("  {:<20} off: {}\n", "", obstacle);
          add_source(text, property.source);
        }
        for (const NamedQuestion& one : protocol.questions) {
          text += fmt::format("   {:<18} question: {}\n  {:<20} asks: {}\n", one.name,
                              printable(one.sentence), "", one.asks);
          add_source(text, one.source);
        }
        return text;
      });
}

std::string list_reductions() {
  return of_each("reductions", " (the default of --reduction is all that are sound)",
                 [](const Subject& protocol) {
                   std::string text;
                   for (const ReductionText& reduction : protocol.reductions) {
                     text += fmt::format("  {:<12} {}\n", reduction.name, reduction.sentence);
                   }
                   return text;
                 });
}

std::string list_formats() {
  std::string text = "formats (--format NAME, of check and show)\n";
  for (const TraceFormat& format : trace_formats()) {
    text += fmt::format("  {:<12} {}\n", format.name, format.sentence);
  }
  return text +
         "  requests     of show only: the lines that take one --server of a node program there\n";
}

constexpr CommandHelp list_help = {
    .name = "list",
    .summary = "List the variants, settings, properties and other choices",
    .examples = R"(
  {0} list variants
  {0} list settings      what --set and a settings file take
  {0} list settings my-election.lua
  {0} list properties --node ./my-node
  {0} list functions     what a protocol file may use)"};

class ListCommand final : public Command {
 public:
  ListCommand() : Command(list_help) {
    add(option::topic, &what_);
    add(option::protocol, &protocol_);
    add_node_options(*this);
  }

  [[nodiscard]] bool is_for_ranks() const override { return true; }

  int run(const Streams& streams) override {
    streams.out << list_text(what_, protocol_);
    return exit_holds;
  }

 private:
  std::string what_;
  std::string protocol_;
};

}  // namespace

std::unique_ptr<Command> make_list_command() { return std::make_unique<ListCommand>(); }

std::string list_text(const std::string& what, const std::string& file) {
  if (what == "functions") return std::string(script::functions());
  if (node_options().is_typed()) {
    if (!file.empty()) {
      throw UsageError(
          fmt::format("{} and {} cannot go together", node_options().words()[0], file));
    }
    listed = {&typed_program({})};
  } else if (file.empty()) {
    listed = protocols();
  } else if (const Subject* const one = find_protocol(file)) {
    listed = {one};
  } else {
    throw UsageError(fmt::format("unknown protocol '{}'{}; accepted: {}, or a file *.lua", file,
                                 did_you_mean(file, protocol_names()),
                                 fmt::join(protocol_names(), ", ")));
  }
  if (what == "models") return list_models();
  if (what == "variants") return list_variants();
  if (what == "settings") return list_settings();
  if (what == "properties") return list_properties();
  if (what == "reductions") return list_reductions();
  if (what == "formats") return list_formats();
  return list_models() + "\n" + list_variants() + "\n" + list_settings() + "\n" +
         list_properties() + "\n" + list_reductions() + "\n" + list_formats();
}

}  // namespace scrutineer::cli

#include "audit/model/server.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "model/kit/condition.h"
#include "model/kit/protocol.h"

namespace scrutineer::audit {
namespace {

using kit::FieldKind;
using kit::FieldPlace;
using Fields = std::span<const FieldPlace>;

struct NeededMember {
  std::string_view message;  // empty: of a server
  std::string_view name;
  FieldKind kind;
  std::string_view kind_name;
};
constexpr std::array<NeededMember, 8> needed_members = {{
    {"", "role", FieldKind::choice, "one_of(\"follower\", \"candidate\", \"leader\")"},
    {"", "term", FieldKind::term, "term"},
    {"", "voted_for", FieldKind::server, "node_or_none"},
    {"", "votes", FieldKind::servers, "set_of_nodes"},
    {"RequestVote", "term", FieldKind::term, "term"},
    {"Vote", "term", FieldKind::term, "term"},
    {"Vote", "granted", FieldKind::flag, "flag"},
    {"Heartbeat", "term", FieldKind::term, "term"},
}};
constexpr std::array<std::string_view, 3> needed_roles = {"follower", "candidate", "leader"};
constexpr std::string_view timeout_name = "Timeout";

const FieldPlace* find_field(Fields fields, std::string_view name) {
  const auto found = std::find_if(fields.begin(), fields.end(),
                                  [&](const FieldPlace& one) { return one.name == name; });
  return found == fields.end() ? nullptr : &*found;
}

template <class Names, class Name>
unsigned place_among(const Names& names, const Name& name) {
  return static_cast<unsigned>(std::find(names.begin(), names.end(), name) - names.begin());
}

unsigned input_called(const kit::Protocol& rules, std::string_view name) {
  const auto& inputs = rules.inputs();
  const auto found = std::find_if(inputs.begin(), inputs.end(),
                                  [&](const kit::InputText& one) { return one.name == name; });
  return static_cast<unsigned>(found - inputs.begin());
}

bool is_needed(std::string_view message, std::string_view name) {
  return std::any_of(needed_members.begin(), needed_members.end(), [&](const NeededMember& one) {
    return one.message == message && one.name == name;
  });
}

// For a look at its names.
std::shared_ptr<const kit::Protocol> any_bounds(const ModelRules& rules) {
  return rules.file({3, 1, 0});
}

class FileServers final : public ModelServers {
 public:
  FileServers(std::shared_ptr<const kit::Protocol> rules, std::string file)
      : rules_(std::move(rules)),
        file_(std::move(file)),
        fields_(rules_->node_fields()),
        roles_(find_field(fields_, "role")->words),
        vote_(place_among(rules_->types(), "Vote")) {}

  [[nodiscard]] ModelTurn turn(ServerId me, const ModelServer& server, std::int64_t term,
                               const Event& event, std::string_view decision) const override {
    if (event.kind == Event::Kind::lost_quorum) return step_down(server, term);
    ModelServer before = server;
    if (before.more.empty()) before.more = members_of(rules_->initial(me), SmallTerms{}).more;
    SmallTerms terms = {term, event.term};
    std::size_t k = 0;
    for (const FieldPlace& field : fields_) {
      if (is_needed("", field.name)) continue;
      if (field.kind == FieldKind::term) terms.add(before.more[k]);
      ++k;
    }
    kit::TurnNotes notes;
    const kit::Value node = packed(before, terms.small(term), terms);
    kit::Outcome outcome =
        rules_->turn(me, node, event_of(me, event, terms), decision.empty() ? nullptr : &notes);
    if (event.kind == Event::Kind::crash) {
      outcome = rules_->turn(me, outcome.node, {.kind = kit::Event::Kind::restart});
    }
    ModelTurn result;
    if (!decision.empty())
      result.refusal = refusal_of(notes, terms, event.kind == Event::Kind::message);
    result.is_possible = outcome.is_possible;
    if (!outcome.is_possible) return result;
    result.server = members_of(outcome.node, terms);
    result.term =
        terms.real(static_cast<int>(find_field(fields_, "term")->number_in(outcome.node)));
    result.grants = std::any_of(outcome.sent.begin(), outcome.sent.end(), [&](kit::Value message) {
      const FieldPlace* const granted = find_field(rules_->message_fields(), "granted");
      return rules_->envelope(message).type == vote_ && granted->number_in(message) != 0;
    });
    return result;
  }

 private:
  static ModelTurn step_down(const ModelServer& server, std::int64_t term) {
    ModelTurn result{server, term, server.role != raft::Role::follower, false, ""};
    result.server.role = raft::Role::follower;
    result.server.votes.clear();
    return result;
  }

  // Roles that only the file has come after those of lines.
  [[nodiscard]] std::uint64_t number_of_role(raft::Role role) const {
    const auto number = static_cast<std::size_t>(role);
    return number < needed_roles.size() ? place_among(roles_, needed_roles[number])
                                        : number - needed_roles.size();
  }
  [[nodiscard]] raft::Role role_of(std::uint64_t number) const {
    const std::size_t known = place_among(needed_roles, roles_[number]);
    return static_cast<raft::Role>(known < needed_roles.size() ? known : known + number);
  }

  [[nodiscard]] kit::Value packed(const ModelServer& server, int term,
                                  const SmallTerms& terms) const {
    kit::ValueEditor node;
    auto more = server.more.begin();
    for (const FieldPlace& field : fields_) {
      const auto number = [&]() -> std::uint64_t {
        if (field.name == "role") return number_of_role(server.role);
        if (field.name == "term") return static_cast<std::uint64_t>(term);
        if (field.name == "voted_for") return server.voted_for;
        if (field.name == "votes") return server.votes.mask();
        const std::int64_t own = *more++;
        return static_cast<std::uint64_t>(field.kind == FieldKind::term ? terms.small(own) : own);
      };
      node.set(field, number());
    }
    return node.value();
  }

  // All but its term.
  [[nodiscard]] ModelServer members_of(kit::Value node, const SmallTerms& terms) const {
    ModelServer server;
    for (const FieldPlace& field : fields_) {
      const std::uint64_t number = field.number_in(node);
      if (field.name == "role") {
        server.role = role_of(number);
      } else if (field.name == "voted_for") {
        server.voted_for = static_cast<std::uint8_t>(number);
      } else if (field.name == "votes") {
        server.votes = ServerSet::from_mask(number);
      } else if (field.name != "term") {
        server.more.push_back(field.kind == FieldKind::term ? terms.real(static_cast<int>(number))
                                                            : static_cast<std::int64_t>(number));
      }
    }
    return server;
  }

  [[nodiscard]] kit::Event event_of(ServerId me, const Event& event,
                                    const SmallTerms& terms) const {
    if (event.kind == Event::Kind::timeout) {
      return {.kind = kit::Event::Kind::input, .number = input_called(*rules_, timeout_name)};
    }
    if (event.kind == Event::Kind::crash) return {.kind = kit::Event::Kind::crash};
    const std::string_view type = raft::message_type_names.at(static_cast<std::size_t>(event.type));
    kit::ValueEditor message;
    const auto set = [&](std::string_view name, std::uint64_t number) {
      message.set(*find_field(rules_->message_fields(), name), number);
    };
    set("type", place_among(rules_->types(), type));
    set("from", static_cast<std::uint64_t>(event.from));
    set("to", static_cast<std::uint64_t>(me));
    set("term", static_cast<std::uint64_t>(terms.small(event.term)));
    set("granted", event.granted ? 1 : 0);
    return {.kind = kit::Event::Kind::delivery, .message = message.value()};
  }

  // What the event needs; or else the last thing that the server does not do with a message.
  [[nodiscard]] std::string refusal_of(const kit::TurnNotes& notes, const SmallTerms& terms,
                                       bool is_message) const {
    for (const kit::Condition& one : notes.needs) {
      if (!one.is_met()) return fmt::format("{} needs {}", file_, terms.with_real_terms(one.text));
    }
    for (auto one = notes.decisions.rbegin(); one != notes.decisions.rend(); ++one) {
      if (one->is_taken() || !is_message) continue;
      return fmt::format("{} of {} refuses: {}", one->name, file_,
                         terms.with_real_terms(one->conditions.front().text));
    }
    return "";
  }

  std::shared_ptr<const kit::Protocol> rules_;
  std::string file_;
  Fields fields_;
  std::span<const std::string_view> roles_;
  unsigned vote_;  // the type of its messages
};

}  // namespace

std::unique_ptr<const ModelServers> servers_of_file(const ModelRules& rules, int servers) {
  const auto file = any_bounds(rules);
  const Fields fields = file->node_fields();
  const auto terms = std::count_if(fields.begin(), fields.end(), [](const FieldPlace& one) {
    return one.kind == FieldKind::term;
  });
  const int term_max = SmallTerms::greatest(static_cast<int>(terms) + 1);
  return std::make_unique<const FileServers>(rules.file({servers, term_max, 0}), rules.variant);
}

void require_known_names(const ModelRules& rules) {
  const auto file = any_bounds(rules);
  const auto types = file->types();
  const auto refuse = [&](const std::string& what) {
    throw kit::RuleFault(
        fmt::format("{}: {}; accepted: a protocol with the names of raft.lua, which 'init raft' "
                    "writes",
                    rules.variant, what));
  };
  if (input_called(*file, timeout_name) == file->inputs().size()) {
    refuse(fmt::format("no input is called '{}'", timeout_name));
  }
  for (const NeededMember& one : needed_members) {
    const unsigned type = place_among(types, one.message);
    const bool is_of_server = one.message.empty();
    if (!is_of_server && type == types.size()) {
      refuse(fmt::format("no message is called '{}'", one.message));
    }
    const std::string whose = is_of_server ? "a node" : fmt::format("the message {}", one.message);
    const FieldPlace* const field =
        find_field(is_of_server ? file->node_fields() : file->message_fields(), one.name);
    if (field == nullptr || (!is_of_server && !field->is_of(type))) {
      refuse(fmt::format("{} has no member '{}'", whose, one.name));
    }
    if (field->kind != one.kind) {
      refuse(fmt::format("the member '{}' of {} is not of the kind {}", one.name, whose,
                         one.kind_name));
    }
  }
  for (const std::string_view role : needed_roles) {
    const auto words = find_field(file->node_fields(), "role")->words;
    if (place_among(words, role) == words.size()) {
      refuse(fmt::format("the member 'role' of a node is never '{}'", role));
    }
  }
  for (const FieldPlace& field : file->node_fields()) {
    if (field.kind != FieldKind::entries) continue;
    refuse(
        fmt::format("log lines do not give the entries of the member '{}' of a node", field.name));
  }
  for (const FieldPlace& field : file->message_fields().subspan(1)) {
    for (const NeededMember& one : needed_members) {
      const bool is_envelope = field.types == 0;
      if (one.message.empty() || is_envelope || is_needed(one.message, field.name)) continue;
      if (!field.is_of(place_among(types, one.message))) continue;
      refuse(fmt::format("log lines do not give the member '{}' of the message {}", field.name,
                         one.message));
    }
  }
}

bool has_more_than_lines_tell(const ModelRules& rules) {
  const auto file = any_bounds(rules);
  const auto is_known = [](std::string_view name) { return is_needed("", name) || name == "up"; };
  const Fields fields = file->node_fields();
  constexpr std::size_t types_of_raft = 4;
  constexpr std::size_t inputs_of_raft = 2;
  return !std::all_of(fields.begin(), fields.end(),
                      [&](const FieldPlace& one) { return is_known(one.name); }) ||
         file->types().size() > types_of_raft || file->inputs().size() > inputs_of_raft;
}

}  // namespace scrutineer::audit

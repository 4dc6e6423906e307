#include "model/node/rules.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "model/kit/actions.h"
#include "model/kit/remembered.h"
#include "model/kit/texts.h"
#include "model/kit/why.h"
#include "model/user_text.h"

namespace scrutineer::node {
namespace {

using kit::FieldKind;
using Kind = kit::Event::Kind;

constexpr std::array<std::string_view, 2> health_words = {"down", "up"};
constexpr std::array<std::string_view, 2> panic_words = {"calm", "panicked"};
enum MessageMember : std::uint8_t { of_type, of_term, of_from, of_to, of_body };

kit::FieldPlace field_of(std::string_view name, FieldKind kind, const kit::Extent& extent,
                         std::span<const std::string_view> words = {}) {
  kit::FieldPlace field;
  field.name = name;
  field.kind = kind;
  field.words = words;
  // A node that is down may show any term, and the layout must not depend on max_term.
  if (kind == FieldKind::term || kind == FieldKind::number) field.most = term_limit;
  field.limit = field.most > 0 ? field.most : field.greatest(extent);
  return field;
}

// Trace files and questions have some names for themselves.
std::string field_name(const std::string& member) {
  constexpr std::string_view taken =
      " id up reaches elected decided panic state and break do else elseif end false for function "
      "goto if in local nil not or repeat return then true until while ";
  const std::string name = identifier_of(member);
  return taken.find(" " + name + " ") == std::string_view::npos ? name : "view_" + name;
}

// The kit has some actions of its own.
std::string action_name(const std::string& input) {
  const std::string name = identifier_of(input);
  const bool is_taken = name == "Crash" || name == "Restart" || name == "Partition" ||
                        name == "CutLink" || name == "HealLink" || name.starts_with("Receive") ||
                        name.starts_with("CrashIn") || name.starts_with("DelayInReceive");
  return is_taken ? "Input" + name : name;
}

// Lists of names are sets, so they come in order.
nlohmann::json renamed_json(nlohmann::json value, std::span<const std::uint8_t> to) {
  const auto name_in = [](const nlohmann::json& one) {
    return one.is_string() ? server_named(one.get<std::string>()) : no_server;
  };
  const auto new_name = [&](ServerId i) { return fmt::format("n{}", to.empty() ? i : to[at(i)]); };
  if (const ServerId i = name_in(value); i != no_server) return new_name(i);
  if (!value.is_structured()) return value;
  nlohmann::json other(value.type());
  for (const auto& [key, one] : value.items()) {
    const ServerId i = server_named(key);
    if (value.is_array()) other.push_back(renamed_json(one, to));
    if (value.is_object()) other[i == no_server ? key : new_name(i)] = renamed_json(one, to);
  }
  if (other.is_array() && std::ranges::all_of(other, name_in))
    std::sort(other.begin(), other.end());
  return other;
}

Request usual_way(Request request) {
  request.choice = 0;
  return request;
}

kit::Outcome impossible() {
  kit::Outcome outcome;
  outcome.is_possible = false;
  return outcome;
}

}  // namespace

bool Vocabulary::leads(std::string_view role) const {
  return role == "leader" || (!is_literal && is_leader_word(role));
}

Rules::Rules(std::shared_ptr<Program> program, StepBounds bounds,
             std::shared_ptr<NeededWords> needed, Vocabulary words, std::uint64_t settings)
    : program_(std::move(program)),
      bounds_(std::move(bounds)),
      needed_(std::move(needed)),
      words_(std::move(words)),
      settings_(settings),
      extent_{bounds_.around.servers, bounds_.max_term},
      remembered_(std::make_shared<kit::Remembered>()) {
  for (ServerId i = 1; i <= extent_.servers; ++i) {
    const History* const first = program_->row(nullptr, {Request::Kind::start, i});
    if (first == nullptr) throw kit::RuleFault(fmt::format("no start of n{} is recorded", i));
    if (first->answer->is_unsupported) throw kit::ProgramFault(printable(first->answer->fault));
    add_words(*first, words_);
    const std::lock_guard lock(needed_->mutex);
    add_words(*first, needed_->words);
    if (i == 1) roles_.push_back(texts_.emplace_back(first->answer->role));
  }
  std::string all =
      fmt::format("{} {} {} {} {} {} {} {}", settings, extent_.terms, words_.inputs, words_.types,
                  words_.start_points, words_.members, words_.roles, words_.leads_in_term_0);
  if (!words_.choices.empty()) all += fmt::format(" {}", words_.choices);
  extent_.parts = static_cast<unsigned>(kit::hash_of_text(all) >> 32U);
  list_inputs();
  list_members();
}

std::shared_ptr<const Rules> Rules::with(std::shared_ptr<Program> program,
                                         std::map<std::uint64_t, std::string> body_texts) const {
  auto made = std::make_shared<Rules>(std::move(program), bounds_, std::make_shared<NeededWords>(),
                                      words_, settings_);
  made->body_texts_ = std::move(body_texts);
  return made;
}

std::string Rules::body_text(std::uint64_t body) const {
  const auto found = body_texts_.find(body);
  return found == body_texts_.end() ? Protocol::body_text(body) : found->second;
}

std::size_t Rules::choices_of(const std::string& input) const {
  const auto found = words_.choices.find(input);
  return found == words_.choices.end() ? 0 : found->second;
}

// A crash inside an input or a restart is an input of its own, which counts as a crash. So is each
// choice of an input, which counts as a delay.
void Rules::list_inputs() {
  const auto add = [&](const std::string& name, std::size_t point, std::size_t choice = 0) {
    std::string called = name.empty() ? "Restart" : action_name(name);
    if (point > 0) called = fmt::format("CrashIn{}{}", name.empty() ? "" : "_", called);
    if (choice > 0) called = "DelayIn_" + called;
    if (point + choice > 1) called += fmt::format("_{}", point + choice);
    while (std::ranges::count(inputs_, called, &kit::InputText::name) > 0) called += "_";
    kit::InputText& input = inputs_.emplace_back();
    input.name = texts_.emplace_back(std::move(called));
    input.budget = texts_.emplace_back(name);
    input.is_crash = point > 0;
    input.is_delay = choice > 0;
    meanings_.push_back({name, name.empty() ? 0 : number_of_json(name), point, choice});
    if (std::ranges::count(bounds_.around.max_inputs, std::pair(name, 0)) == 0) return;
    meanings_.back().spent_budget =
        texts_.emplace_back(fmt::format("{}{}", kit::budget_prefix, name));
  };
  for (const auto& [name, points] : words_.inputs) add(name, 0);
  for (const auto& [name, points] : words_.inputs) {
    for (std::size_t point = 1; point <= points; ++point) add(name, point);
    for (std::size_t choice = 1; choice <= choices_of(name); ++choice) add(name, 0, choice);
  }
  for (std::size_t point = 1; point <= words_.start_points; ++point) add("", point);
  for (const auto& [name, points] : words_.types) {
    types_.emplace_back(name);
    torn_types_.push_back(points > 0 || choices() > 0);
    delivery_points_ = std::max(delivery_points_, points);
  }
}

void Rules::list_members() {
  std::set<std::string> roles = words_.roles;
  // A question may speak of a leader before any walk has seen one. If the program has another word
  // for it, a question with this one must be refused.
  const auto leads = [&](std::string_view role) { return words_.leads(role); };
  if (std::ranges::none_of(roles, leads)) roles.insert("leader");
  if (roles.size() == 1) roles.insert("follower");  // a choice has two words at least
  for (const std::string& role : roles) {
    if (role != roles_[0]) roles_.push_back(texts_.emplace_back(role));
  }
  for (const std::string_view role : roles_) leading_roles_.push_back(leads(role));
  const auto add = [&](const std::string& name, FieldKind kind) {
    if (!words_.has(name) || std::ranges::count(members_, name) > 0) return;
    std::string called = field_name(name);
    while (std::ranges::count(node_, called, &kit::FieldPlace::name) > 0) called += "_";
    members_.push_back(name);
    node_.push_back(field_of(texts_.emplace_back(std::move(called)), kind, extent_,
                             std::span(roles_).first(name == "role" ? roles_.size() : 0)));
  };
  add("role", FieldKind::choice);
  add("term", FieldKind::term);
  add("voted_for", FieldKind::server);
  for (const char* name : {"log", "commit"}) add(name, FieldKind::datum);
  for (const std::string& name : words_.members) add(name, FieldKind::datum);
  node_.push_back(field_of("panic", FieldKind::flag, extent_, panic_words));
  node_.emplace_back(field_of("up", FieldKind::flag, extent_, health_words)).made = 1;
  node_.emplace_back(field_of("state", FieldKind::datum, extent_)).is_hidden = true;

  message_ = {
      field_of("type", types_.empty() ? FieldKind::flag : FieldKind::choice, extent_, types_),
      field_of("term", FieldKind::term, extent_), field_of("from", FieldKind::peer, extent_),
      field_of("to", FieldKind::peer, extent_), field_of("body", FieldKind::datum, extent_)};
  message_[of_term].is_quiet = true;
  if (words_.has("log") && words_.has("commit")) {
    mark_ = {field_of("entry", FieldKind::datum, extent_),
             field_of("index", FieldKind::number, extent_),
             field_of("by", FieldKind::term, extent_)};
    mark_[1].phrase = "at";
    mark_[2].phrase = "in";
  }
  for (auto* fields : {&node_, &message_, &mark_}) kit::lay_out(*fields);
}

const kit::FieldPlace* Rules::member(std::string_view name) const {
  const auto found = std::ranges::find(members_, name);
  return found == members_.end() ? nullptr : &node_.begin()[found - members_.begin()];
}

// Few programs lead in term 0, so its record comes last, and only where it is needed.
unsigned Rules::records() const {
  if (!words_.has("role") || !words_.has("term")) return 0;
  return static_cast<unsigned>(extent_.terms) + (words_.leads_in_term_0 ? 1 : 0);
}
int Rules::term_of_record(unsigned k) const {
  return static_cast<int>(k + 1) % (extent_.terms + 1);
}
std::string Rules::record_text(unsigned k) const {
  return fmt::format("elected in term {}", term_of_record(k));
}

bool Rules::leads(kit::Value node) const {
  const bool has_role = node_[0].kind == FieldKind::choice;
  return has_role && is_up(node) && leading_roles_[node_[0].number_in(node)];
}

kit::Envelope Rules::envelope(kit::Value message) const {
  return {static_cast<unsigned>(message_[of_type].number_in(message)),
          static_cast<ServerId>(message_[of_from].number_in(message)),
          static_cast<ServerId>(message_[of_to].number_in(message))};
}

const Answer* Rules::answer_in(kit::Value node) const {
  const History* const history =
      is_up(node) ? program_->history_of(hidden().number_in(node)) : nullptr;
  return history == nullptr ? nullptr : history->answer;
}

std::set<kit::Value> Rules::sent_messages() const {
  const std::lock_guard lock(sending_);
  return sent_;
}

bool Rules::shows_renamed(kit::Value node, kit::Value image,
                          std::span<const std::uint8_t> to) const {
  return std::ranges::all_of(node_, [&](const kit::FieldPlace& field) {
    const std::uint64_t here = field.number_in(node);
    const std::uint64_t there = field.number_in(image);
    if (field.kind == FieldKind::server) return to[here] == there;
    if (field.kind != FieldKind::datum || field.is_hidden) return field.is_hidden || here == there;
    if (here == there && kit::datum_of(here).json.find("\"n") == std::string::npos) return true;
    return renamed_json(nlohmann::json::parse(kit::datum_of(here).json), to) ==
           renamed_json(nlohmann::json::parse(kit::datum_of(there).json), {});
  });
}

// ---- words

void Rules::add_choices(const History& row, Vocabulary& words) const {
  const Request& request = row.request;
  if (row.answer->choices == 0 || !bounds_.around.has_delays()) return;
  if (request.choice > 0 || request.kind == Request::Kind::start) return;
  std::string input;
  if (request.kind == Request::Kind::input)
    input = nlohmann::json::parse(kit::datum_of(request.what).json);
  std::size_t& most = words.choices[input];
  most = std::max(most, std::min(row.answer->choices, choices_max));
}

void Rules::add_words(const History& row, Vocabulary& words) const {
  const Answer& answer = *row.answer;
  if (!answer.goes_on()) return;
  for (const auto& [name, value] : answer.view) words.members.insert(name);
  for (const std::string& name : answer.inputs) words.inputs.emplace(name, 0);
  for (const Sent& one : answer.sent) words.types.emplace(one.type, 0);
  words.roles.insert(answer.role);
  words.leads_in_term_0 |= answer.term == 0 && words.leads(answer.role);
  add_choices(row, words);
  // A step takes one crash point or one choice.
  if (answer.crash_points.empty() || bounds_.around.max_crashes == 0 || row.request.choice > 0)
    return;
  const nlohmann::json what = nlohmann::json::parse(kit::datum_of(row.request.what).json);
  std::size_t* points = &words.start_points;
  if (row.request.kind == Request::Kind::input) points = &words.inputs[what];
  if (row.request.kind == Request::Kind::deliver) points = &words.types[type_of_body(what)];
  *points = std::max(*points, answer.crash_points.size());
}

void Rules::require_words(const History& row, WordsOf add) const {
  const Answer& answer = *row.answer;
  if (answer.is_unsupported) throw kit::RuleFault(printable(answer.fault));
  if (!answer.fault.empty()) {
    throw kit::RuleFault(fmt::format("n{} answers {}, but {}", row.server,
                                     quoted_line(row.request.line()), printable(answer.fault)));
  }
  thread_local Vocabulary more;
  more = words_;
  (this->*add)(row, more);
  if (more == words_) return;
  const std::lock_guard lock(needed_->mutex);
  (this->*add)(row, needed_->words);
  throw kit::RuleFault(
      "the step brings a name that the node program has not used before; only a search can go on");
}

// ---- turns

kit::ValueEditor Rules::viewed(const Answer& answer) const {
  kit::ValueEditor node;
  for (std::size_t k = 0; k < members_.size(); ++k) {
    const auto found = answer.view.find(members_[k]);
    std::uint64_t number = found == answer.view.end() ? 0 : found->second;
    if (node_[k].kind == FieldKind::term) number = answer.term;
    if (node_[k].kind == FieldKind::server) number = at(answer.voted_for);
    if (node_[k].kind == FieldKind::choice) {
      number = static_cast<std::uint64_t>(std::ranges::find(roles_, answer.role) - roles_.begin());
    }
    node.set(node_[k], number);
  }
  return node;
}

void Rules::add_sent(const History& row, std::size_t count, kit::Outcome& outcome) const {
  for (const Sent& one : std::span(row.answer->sent).first(count)) {
    const auto type = std::ranges::find(types_, one.type) - types_.begin();
    const std::array<std::uint64_t, 5> numbers = {static_cast<std::uint64_t>(type), one.term,
                                                  at(row.server), at(one.to), one.body};
    outcome.sent.push_back(kit::value_of(message_, numbers));
  }
  const std::lock_guard lock(sending_);
  sent_.insert(outcome.sent.begin(), outcome.sent.end());
}

// A node that has panicked keeps its view, and never moves again.
kit::Outcome Rules::outcome_of(const History& row, kit::Value node) const {
  const Answer& answer = *row.answer;
  kit::Outcome outcome;
  if (answer.panic) {
    outcome.node = kit::ValueEditor(node).set(panic(), 1).set(up(), 1).set(hidden(), 0).value();
    return outcome;
  }
  outcome.node = viewed(answer).set(hidden(), row.local).value();
  add_sent(row, answer.sent.size(), outcome);
  if (records() > 0 && leads(outcome.node)) {
    outcome.records = 1U << (answer.term == 0 ? at(extent_.terms) : answer.term - 1);
  }
  if (!mark_.empty()) add_decided(answer, node, outcome);
  return outcome;
}

// A step may commit an entry and compact it. A leader had that entry before; any other node may
// have had a stale one in its place.
void Rules::add_decided(const Answer& answer, kit::Value node, kit::Outcome& outcome) const {
  const Answer* const before = answer_in(node);
  const bool keeps_leading =
      before != nullptr && leads(node) && leads(outcome.node) && before->term == answer.term;
  const auto entry_at = [&](const Answer& one, std::uint64_t k) -> const LogEntry* {
    const std::vector<LogEntry>& log = log_of(one.log, words_.is_literal);
    const std::uint64_t start = log_length(one) - log.size();
    return k >= start && k - start < log.size() ? &log[k - start] : nullptr;
  };
  const std::uint64_t replaced = words_.is_literal ? 0 : answer.log_start;
  const std::uint64_t first =
      std::max(before == nullptr ? 0 : before->commit,
               keeps_leading ? std::min(before->log_start, replaced) : replaced);
  for (std::uint64_t k = first; k < std::min(answer.commit, log_length(answer)); ++k) {
    const LogEntry* const one = entry_at(k < replaced ? *before : answer, k);
    if (one == nullptr) continue;
    outcome.marks.push_back(kit::value_of(mark_, std::array{one->entry, k + 1, answer.term}));
  }
}

std::uint64_t Rules::log_length(const Answer& answer) const {
  return (words_.is_literal ? 0 : answer.log_start) + log_of(answer.log).size();
}

kit::Outcome Rules::gone_down(ServerId me, kit::Value node, std::uint64_t disk) const {
  const History* const start = program_->row(nullptr, {Request::Kind::start, me, disk});
  if (start == nullptr) return impossible();
  require_words(*start);
  kit::Outcome outcome;
  outcome.node = (start->answer->panic ? kit::ValueEditor(node) : viewed(*start->answer))
                     .set(up(), 0)
                     .set(hidden(), disk)
                     .value();
  return outcome;
}

bool Rules::is_beyond_terms(const Answer& answer) const {
  return answer.term > at(bounds_.max_term);
}

bool Rules::is_beyond_entries(const Answer& answer) const {
  return bounds_.max_entries >= 0 && log_length(answer) > at(bounds_.max_entries);
}

std::string Rules::bound_in(const Answer& answer) const {
  if (answer.choices <= choices_max || !bounds_.around.has_delays()) return answer.bound;
  return fmt::format("{}{}a step has only its first {} choices", answer.bound,
                     answer.bound.empty() ? "" : "; ", choices_max);
}

std::optional<std::set<kit::Cut>> Rules::known_cuts() const {
  using Way = kit::Cut::Kind;
  std::set<kit::Cut> cuts;
  for (const History* row : program_->rows()) {
    if (row->request.choice > 0 && !bounds_.around.has_delays()) continue;
    const Answer& answer = *row->answer;
    const Way way = row->request.kind == Request::Kind::deliver ? Way::delivery : Way::input;
    if (is_beyond_terms(answer) || is_beyond_entries(answer)) {
      cuts.insert({is_beyond_terms(answer) ? "max_term" : "max_entries", way});
      continue;
    }
    const bool is_first = row->before == nullptr && row->request.what == 0;
    if (std::string bound = bound_in(answer); !bound.empty()) {
      cuts.insert({std::move(bound), is_first ? Way::start : Way::adapter});
    }
    for (ServerId to = 1; to <= extent_.servers && bounds_.around.has_queues(); ++to) {
      const bool fits = std::ranges::count(answer.sent, to, &Sent::to) <= bounds_.around.max_queue;
      if (!fits) cuts.insert({"max_queue", Way::burst});
    }
  }
  return cuts;
}

kit::Outcome Rules::begin(ServerId i) const {
  const History& first = *program_->row(nullptr, {Request::Kind::start, i});
  require_words(first);
  if (is_beyond_terms(*first.answer)) {
    throw kit::RuleFault(fmt::format("n{} starts in term {}, and max_term is {}", i,
                                     first.answer->term, bounds_.max_term));
  }
  if (is_beyond_entries(*first.answer)) {
    throw kit::RuleFault(fmt::format("n{} starts with a log of {}, and max_entries is {}", i,
                                     log_length(*first.answer), bounds_.max_entries));
  }
  return outcome_of(first, 0);
}

// REQUIRES: the event is no crash.
Exchange Rules::exchange_of(ServerId me, kit::Value node, const kit::Event& event) const {
  Exchange asked{0, me, {Request::Kind::start, me, hidden().number_in(node)}};
  if (event.kind == Kind::input) {
    const Meaning& meaning = meanings_[event.number];
    asked.crash_point = meaning.crash_point;
    if (meaning.name.empty()) return asked;
    asked.request = {Request::Kind::input, no_server, meaning.datum, meaning.choice};
  } else if (event.kind != Kind::restart) {
    asked.request = {Request::Kind::deliver, envelope(event.message).from,
                     message_[of_body].number_in(event.message)};
    const std::size_t way = event.kind == Kind::torn ? event.number + 1 : 0;
    if (way <= delivery_points_) asked.crash_point = way;
    if (way > delivery_points_) asked.request.choice = way - delivery_points_;
  }
  return asked;
}

const History* Rules::row_of(const Exchange& asked, kit::Value node) const {
  if (asked.request.kind == Request::Kind::start) return program_->row(nullptr, asked.request);
  const History* const from = program_->history_of(hidden().number_in(node));
  return from == nullptr ? nullptr : program_->row(from, asked.request);
}

// Asks only for rows that `run` would ask for. The usual way of a step says which choices it has.
void Rules::prepare(std::span<const kit::ComingTurn> turns, FunctionRef<void()> poll) const {
  std::vector<Program::Call> calls, choices;
  const History* from = nullptr;
  for (const kit::ComingTurn& one : turns) {
    if (&one == turns.data() || (&one)[-1].node != one.node) {
      from = is_up(one.node) ? program_->history_of(hidden().number_in(one.node)) : nullptr;
    }
    const Kind kind = one.event.kind;
    if (from == nullptr || kind == Kind::crash || kind == Kind::restart) continue;
    if (kind == Kind::input) {
      const Meaning& meaning = meanings_[one.event.number];
      if (!from->answer->inputs.contains(meaning.name) || !meaning.spent_budget.empty()) continue;
    }
    calls.push_back({from, exchange_of(one.me, one.node, one.event).request, one.guess});
    if (calls.back().request.choice == 0) continue;
    choices.push_back(calls.back());
    calls.back() = {from, usual_way(calls.back().request)};
  }
  program_->ask(std::move(calls), poll);
  std::erase_if(choices, [&](const Program::Call& one) {
    const History* const usual = program_->known_row(*one.from, usual_way(one.request));
    return usual == nullptr || one.request.choice > usual->answer->choices;
  });
  program_->ask(std::move(choices), poll);
}

std::size_t Rules::repetitions(kit::Value node, unsigned input, std::size_t most) const {
  const auto is_within = [&](const Answer& one) {
    return !is_beyond_terms(one) && !is_beyond_entries(one);
  };
  return program_->repetitions(*program_->history_of(hidden().number_in(node)),
                               {Request::Kind::input, no_server, meanings_[input].datum}, most,
                               is_within);
}

kit::Outcome Rules::turn(ServerId me, kit::Value node, const kit::Event& event,
                         kit::TurnNotes* notes) const {
  if (notes != nullptr) return run(me, node, event, notes);
  return remembered_->turn(me, node, event, [&] { return run(me, node, event, nullptr); });
}

kit::Outcome Rules::run(ServerId me, kit::Value node, const kit::Event& event,
                        kit::TurnNotes* notes) const {
  const auto needs = [&](bool holds, std::string_view text, std::string_view denial,
                         std::string_view setting = {}) {
    if (notes == nullptr) return holds;
    notes->needs.push_back(kit::told(fmt::format("n{} {}", me, text),
                                     fmt::format("n{} {}", me, denial), holds, setting));
    return holds;
  };
  if (has_panicked(node) && !needs(false, "runs", "has panicked")) return impossible();
  const Answer* const now = answer_in(node);
  if (event.kind == Kind::crash) return now ? gone_down(me, node, now->disk) : impossible();
  const Exchange asked = exchange_of(me, node, event);
  const bool is_start = asked.request.kind == Request::Kind::start;
  if (is_start ? is_up(node) : now == nullptr) return impossible();
  if (asked.request.kind == Request::Kind::input &&
      !needs(now->inputs.contains(meanings_[event.number].name), "offers this input",
             "does not offer this input")) {
    return impossible();
  }
  // The code may be unfit for an input that the user has ruled out.
  const auto budget = event.kind == Kind::input ? meanings_[event.number].spent_budget : "";
  if (!budget.empty() && !needs(false, "", "has no budget for this input", budget)) {
    return impossible();
  }
  // A trace file has only the way that its run takes.
  if (asked.request.choice > 0 && program_->is_live()) {
    const Answer& usual = *row_of({0, me, usual_way(asked.request)}, node)->answer;
    if (!needs(asked.request.choice <= usual.choices, "has this choice here",
               "has no such choice here")) {
      return impossible();
    }
  }
  const History* const row = row_of(asked, node);
  if (row == nullptr) return impossible();
  const Answer& answer = *row->answer;
  // A bound may withhold the usual way of a step, and not its other ways.
  if (answer.choices > 0 && bounds_.around.has_delays()) require_words(*row, &Rules::add_choices);
  if (!needs(!is_beyond_terms(answer), "stays within max_term", "would go beyond max_term",
             "max_term") ||
      (is_beyond_entries(answer) &&
       !needs(false, "", "would go beyond max_entries", "max_entries"))) {
    return impossible();
  }
  if (notes != nullptr) notes->cut = bound_in(answer);
  require_words(*row);
  if (asked.crash_point == 0) return outcome_of(*row, node);
  if (!needs(asked.crash_point <= answer.crash_points.size(), "has this crash point here",
             "has no such crash point here")) {
    return impossible();
  }
  const CrashPoint& point = answer.crash_points[asked.crash_point - 1];
  kit::Outcome outcome = gone_down(me, node, point.disk);
  if (!bounds_.around.are_messages_lost_in_crash()) add_sent(*row, point.sent, outcome);
  return outcome;
}

// ---- runs

void Rules::add_exchanges(std::vector<Exchange>& run) const {
  for (ServerId i = 1; i <= extent_.servers; ++i) {
    run.emplace_back(Exchange{0, i, {Request::Kind::start, i}}).answer =
        program_->row(nullptr, {Request::Kind::start, i})->answer;
  }
}

void Rules::add_exchanges(std::size_t step, ServerId me, kit::Value node, const kit::Event& event,
                          std::vector<Exchange>& run) const {
  const auto add = [&](Exchange one) {
    one.step = step;
    one.answer = row_of(one, node)->answer;
    run.push_back(std::move(one));
  };
  if (event.kind != Kind::crash) add(exchange_of(me, node, event));
  const kit::Value next = turn(me, node, event).node;
  if (!is_up(next)) add({0, me, {Request::Kind::start, me, hidden().number_in(next)}, true});
}

}  // namespace scrutineer::node

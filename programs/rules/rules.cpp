#include "programs/rules/rules.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/kit/remembered.h"
#include "model/user_text.h"
#include "programs/rules/view_fields.h"
#include "programs/wire/operations.h"
#include "programs/wire/plain_text.h"

namespace scrutineer::node {
namespace {

using kit::FieldKind;

constexpr std::array<std::string_view, 2> health_words = {"down", "up"};
constexpr std::array<std::string_view, 2> panic_words = {"calm", "panicked"};

bool is_signal(const std::string& input, const Dialect& dialect) {
  return dialect.has_events && input.starts_with('(') && input.ends_with(')');
}

// Adds the prefix "Input" to a name that would clash with one of the kit's own actions.
std::string action_name(const std::string& input) {
  const std::string name = identifier_of(input);
  const bool is_taken = name == "Crash" || name == "Restart" || name == "Partition" ||
                        name == "CutLink" || name == "HealLink" || name.starts_with("Receive") ||
                        name.starts_with("CrashIn") || name.starts_with("DelayInReceive") ||
                        name.ends_with("FailsInReceive");
  return is_taken ? "Input" + name : name;
}

}  // namespace

Rules::Rules(std::shared_ptr<Program> program, StepBounds bounds,
             std::shared_ptr<NeededWords> needed, Vocabulary words, std::uint64_t settings)
    : program_(std::move(program)),
      bounds_(std::move(bounds)),
      needed_(std::move(needed)),
      settings_(settings),
      extent_{bounds_.cluster.servers, bounds_.max_term},
      service_name_(environment().has_service() ? number_of_json(environment().service) : 0),
      words_(with_first_words(std::move(words))),
      calls_(words_.is_of_simulation() ? bounds_.calls.with_exact_ages() : bounds_.calls,
             environment(), words_.calls),
      remembered_(std::make_shared<kit::Remembered>()) {
  roles_.push_back(
      texts_.emplace_back(program_->transition_for(nullptr, first_request(1))->answer->role));
  list_services();
  for (ServerId i = 1; i <= extent_.servers && bounds_.keeps_leaders; ++i) {
    sights_.push_back(texts_.emplace_back(fmt::format("n{} has led", i)));
  }
  const std::string all = fmt::format("{} {} {}{}", settings, extent_.terms, words_.text(),
                                      bounds_.keeps_leaders ? " leaders" : "");
  extent_.parts = static_cast<unsigned>(kit::hash_of_text(all) >> 32U);
  declare_abilities();
  list_inputs();
  list_types();
  list_members();
}

void Rules::list_services() {
  if (environment().has_service()) {
    service_.emplace(environment().service,
                     *program_->transition_for(nullptr, first_request(no_server)),
                     words_.service_members);
    services_.push_back(service_->text());
  }
  if (words_.has_clients && (bounds_.max_puts > 0 || bounds_.max_gets > 0))
    services_.push_back(clients_.emplace(services_.size()).text());
}

void Rules::declare_abilities() {
  abilities_ = {.opaque_values = this,
                .costly_turns = this,
                .cut_log = this,
                .crash_points = 0,
                .has_last_term = true,  // We cannot know where `state` keeps its terms.
                .records_term_0 = words_.leads_in_term_0,
                .explains_refusals = false,
                .outside_source = "the node program"};
  if (!bounds_.has_local_tokens && words_.draws_again(bounds_.cluster)) abilities_.glances = this;
  for (const auto& [name, points] : words_.types) {
    abilities_.crash_points = std::max(abilities_.crash_points, points);
  }
  for (const kit::StepVariant one : kit::step_variants)
    abilities_.step_variants[one] = words_.choices[one].of("");
}

Request Rules::first_request(ServerId party) const {
  return {Request::Kind::start, party, 0, 0, party == no_server ? service_name_ : 0};
}

Vocabulary Rules::with_first_words(Vocabulary words) {
  for (ServerId i = environment().has_service() ? no_server : 1; i <= extent_.servers; ++i) {
    const Transition* const first = program_->transition_for(nullptr, first_request(i));
    if (first == nullptr) {
      throw kit::RuleFault(fmt::format("no start of {} is recorded", environment().name_of(i)));
    }
    if (first->answer->is_unsupported) throw kit::Refusal(printable(first->answer->fault));
    words.add(*first, bounds_.cluster);
    asks_for_choices_of_start(*first, words.choices[kit::StepVariant::delay]);
    const std::lock_guard lock(needed_->mutex);
    needed_->words.add(*first, bounds_.cluster);
  }
  return words;
}

std::shared_ptr<const Rules> Rules::with(std::shared_ptr<Program> program,
                                         std::map<std::uint64_t, std::string> body_texts) const {
  auto made = std::make_shared<Rules>(std::move(program), bounds_, std::make_shared<NeededWords>(),
                                      words_, settings_);
  made->body_texts_ = std::move(body_texts);
  return made;
}

std::shared_ptr<const Rules> Rules::unbounded() const {
  StepBounds bounds = bounds_;
  bounds.has_any_term = true;
  bounds.max_entries = no_bound;
  return std::make_shared<const Rules>(program_, std::move(bounds), needed_, words_, settings_);
}

std::string Rules::body_text(std::uint64_t body) const {
  const auto found = body_texts_.find(body);
  return found == body_texts_.end() ? kit::datum_of(body).as_body : found->second;
}

std::string Rules::shown_body_text(std::uint64_t body) const {
  return body_texts({body}, program_->dialect.hidden).at(body);
}

std::uint64_t Rules::datum_number(std::string_view json) const {
  return number_of_json(nlohmann::json::parse(json));
}

std::vector<Rules::Entry> Rules::entries_of_log(std::uint64_t datum) const {
  std::vector<Entry> all;
  for (const LogEntry& one : log_of(datum))
    all.push_back({one.term, kit::datum_of(one.entry).text});
  return all;
}

void Rules::add_input(Meaning meaning, std::string called, std::string_view budget) {
  using Step = Meaning::Step;
  const std::size_t ordinal = meaning.crash_point + meaning.choice;
  if (ordinal > 0 && meaning.step != Step::restart) called.insert(0, "_");
  if (meaning.crash_point > 0) called.insert(0, "CrashIn");
  if (meaning.choice > 0) called.insert(0, kit::step_variant_texts[meaning.step_variant].action);
  if (ordinal > 1) called += fmt::format("_{}", ordinal);
  while (std::ranges::count(inputs_, called, &kit::InputText::name) > 0) called += "_";
  kit::InputText& input = inputs_.emplace_back();
  input.name = texts_.emplace_back(std::move(called));
  input.budget = texts_.emplace_back(budget);
  input.is_crash = meaning.crash_point > 0;
  if (meaning.choice > 0) input.step_variant = meaning.step_variant;
  input.is_no_help = budget == kit::signal_budget || budget == kit::operation_budget ||
                     meaning.step == Step::call || meaning.step == Step::cut;
  input.is_common = meaning.step == Step::tick;
  if (input.is_common) input.chosen = "late";
  input.is_for_all = input.is_common || meaning.is_at_service() || meaning.step == Step::drop ||
                     meaning.step == Step::answer;
  if (service_ && (input.is_common || meaning.is_at_service())) input.service = 0;
  if (meaning.step == Step::call || meaning.step == Step::answer)
    input.service = static_cast<int>(clients_->service);
  if (meaning.step == Step::input) meaning.datum = number_of_json(meaning.name);
  if (std::ranges::count(bounds_.cluster.max_inputs, std::pair(std::string(budget), 0)) > 0) {
    meaning.spent_budget = texts_.emplace_back(kit::budget_key(budget));
  }
  meanings_.push_back(std::move(meaning));
}

// Each crash point of an input or a restart becomes a separate input, which counts as a crash. Each
// step variant becomes one too, and counts against the variant's budget.
void Rules::add_variants(const Meaning& usual, const std::string& called, std::string_view budget,
                         std::size_t points) {
  for (Meaning other = usual; ++other.crash_point <= points;) add_input(other, called, budget);
  for (const kit::StepVariant step_variant : kit::step_variants) {
    const Choices& all = words_.choices[step_variant];
    const std::size_t count = !usual.name.empty()                    ? all.of(usual.name)
                              : usual.step == Meaning::Step::restart ? all.of_start
                                                                     : all.of_reply;
    Meaning other = usual;
    for (other.step_variant = step_variant; ++other.choice <= count;)
      add_input(other, called, budget);
  }
}

// The inputs that involve only one node come first.
void Rules::list_inputs() {
  using Step = Meaning::Step;
  for (const bool is_plain : {true, false}) {
    for (const auto& [name, points] : words_.inputs) {
      const bool is_sent = is_signal(name, program_->dialect);
      const std::string called = action_name(is_sent ? name.substr(1, name.size() - 2) : name);
      const std::string_view budget =
          is_sent ? kit::row_of(fault_of_input(name).value()).budget : name;
      if (is_plain) add_input({Step::input, name}, called, budget);
      if (!is_plain) add_variants({Step::input, name}, called, budget, points);
    }
  }
  add_variants({Step::restart}, "Restart", "", words_.start_points);
  for (std::size_t slot = 0; slot < calls_.slots(); ++slot) {
    const auto add = [&](Step step, const std::string& verb, std::string_view budget) {
      add_input({step, "", slot}, verb + calls_.suffix_of(slot), budget);
      if (step == Step::drop) return;
      add_variants({step, "", slot}, verb + calls_.suffix_of(slot), budget, words_.reply_points);
    };
    if (calls_.is_orphan(slot)) add(Step::drop, "Drop", "");
    if (calls_.is_orphan(slot)) continue;
    add(Step::reply, "Return", "");
    add(Step::fail, "Fail", kit::failure_budget);
  }
  for (std::size_t slot = 0; slot < calls_.slots(); ++slot) {
    add_input({Step::serve, "", slot}, "Serve" + calls_.suffix_of(slot), "");
  }
  if (environment().has_connections) list_connection_inputs();
  if (environment().has_sockets && words_.is_of_simulation())
    add_input({Step::at_store}, "AtStore", "");
  if (clients_) list_client_inputs();
  if (environment().has_time()) add_input({Step::tick}, "Tick", kit::tick_budget);
}

void Rules::list_connection_inputs() {
  for (std::size_t slot = 0; !calls_.is_orphan(slot); ++slot)
    add_input({Meaning::Step::stall, "", slot}, "Stall" + calls_.suffix_of(slot), "");
  add_input({Meaning::Step::close}, "Close", "");
  if (!bounds_.cluster.has_budget(kit::break_budget) && !words_.is_of_simulation()) return;
  for (std::size_t slot = 0; !calls_.is_orphan(slot); ++slot)
    add_input({Meaning::Step::cut, "", slot}, "Break" + calls_.suffix_of(slot), kit::break_budget);
}

void Rules::list_client_inputs() {
  const auto add = [&](ClientCall call, const std::string& called) {
    const Meaning meaning{.step = Meaning::Step::call,
                          .name = name_of_client_call(call == ClientCall::put),
                          .call = call};
    add_input(meaning, called, "");
    add_variants(meaning, called, "", words_.client_points);
  };
  add(ClientCall::put, "Put");
  add(ClientCall::get, "Get");
  if (words_.is_of_simulation()) add(ClientCall::last_get, "LastGet");
  add_input({Meaning::Step::answer}, "Reply", "");
}

void Rules::list_types() {
  const bool has_variants = std::ranges::any_of(
      kit::step_variants, [&](kit::StepVariant one) { return abilities_.step_variants[one] > 0; });
  for (const auto& [name, points] : words_.types) {
    types_.emplace_back(name);
    torn_types_.push_back(points > 0 || has_variants);
  }
}

void Rules::list_members() {
  std::set<std::string> roles = words_.roles;
  // A user's property may mention "leader" before any walk has seen one. But if the program has
  // another name for that role, the property must be refused.
  const auto leads = [&](std::string_view role) { return words_.leads(role); };
  if (std::ranges::none_of(roles, leads)) roles.insert("leader");
  // A field of the kind `choice` needs at least two values.
  if (roles.size() == 1) roles.insert("follower");
  for (const std::string& role : roles) {
    if (role != roles_[0]) roles_.push_back(texts_.emplace_back(role));
  }
  for (const std::string_view role : roles_) leading_roles_.push_back(leads(role));
  const auto add = [&](const std::string& name, FieldKind kind) {
    if (!words_.has(name) || std::ranges::count(members_, name) > 0) return;
    members_.push_back(name);
    node_.push_back(field_of(texts_.emplace_back(field_name(name, node_)), kind, extent_,
                             std::span(roles_).first(name == "role" ? roles_.size() : 0)));
  };
  add("role", FieldKind::choice);
  add("term", FieldKind::term);
  add("voted_for", FieldKind::server);
  for (const char* name : {"log", "commit"}) add(name, FieldKind::datum);
  for (const std::string& name : words_.members) add(name, FieldKind::datum);
  if (words_.keeps_announced) {
    const std::string_view name = texts_.emplace_back(field_name("announced", node_));
    node_.emplace_back(field_of(name, FieldKind::datum, extent_)).is_hidden = true;
  }
  calls_.add_fields(node_);
  if (clients_) {
    const std::string_view name = texts_.emplace_back(field_name("clients", node_));
    node_.emplace_back(field_of(name, FieldKind::datum, extent_)).is_hidden = true;
  }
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
  if (words_.is_of_simulation()) return static_cast<unsigned>(words_.led_terms.size());
  return static_cast<unsigned>(extent_.terms) + (words_.leads_in_term_0 ? 1 : 0);
}
int Rules::term_of_record(unsigned k) const {
  return words_.is_of_simulation() ? words_.led_terms[k] : Protocol::term_of_record(k);
}

std::string Rules::record_text(unsigned k) const {
  return fmt::format("elected in term {}", term_of_record(k));
}

unsigned Rules::seen_in(std::span<const int> signals) const {
  unsigned leaders = 0;
  for (std::size_t k = 0; k < signals.size(); ++k) leaders |= (signals[k] != 0 ? 1U : 0U) << k;
  return leaders;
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

const Transition* Rules::history_in(ServerId party, kit::Value value) const {
  if (party == no_server) return program_->history_of(service_->local_in(value));
  return is_up(value) ? program_->history_of(hidden().number_in(value)) : nullptr;
}

const Answer* Rules::answer_in(kit::Value node) const {
  const Transition* const history = history_in(1, node);
  return history == nullptr ? nullptr : history->answer;
}

std::set<kit::Value> Rules::sent_messages() const {
  const std::lock_guard lock(sending_);
  return sent_;
}

bool Rules::shows_renamed(std::span<const kit::FieldPlace> fields, kit::Value value,
                          kit::Value image, std::span<const std::uint8_t> to) const {
  if (words_.keeps_announced && fields.data() == node_.data()) {
    Ballot renamed = announced_in(value);
    renamed.vote = to[at(renamed.vote)];
    if (renamed.number() != announced_in(image).number()) return false;
  }
  return is_renamed_view(fields, value, image, to);
}

// ---- tokens

Tokens Rules::tokens_in(kit::Value node) const {
  if (const Tokens* const known = tokens_.find(node)) return *known;
  const TokenFinder& finder = program_->tokens();
  const Answer* const answer = answer_in(node);
  Tokens all = answer != nullptr ? finder.held_by(*answer) : 0;
  if (!is_up(node)) all = finder.held_by(hidden().number_in(node));
  for (const OpenCall& call : pending_in(node).slots) all |= finder.held_by(call.body);
  tokens_.with(node, [&](Shards<Tokens>::Map& map) { map.emplace(node, all); });
  return all;
}

int Rules::glance(const kit::Cluster& cluster, ServerId me) const {
  const Transition* const service = service_ ? history_in(no_server, cluster.service[0]) : nullptr;
  Tokens all = service == nullptr ? 0 : program_->tokens().held_by(*service->answer);
  for (ServerId i = 1; i <= extent_.servers; ++i) all |= tokens_in(cluster.node[at(i)]);
  return tokens_of_node(all, me);
}

// ---- bounds

std::uint64_t Rules::log_length(const Answer& answer) const {
  return answer.log_start + log_of(answer.log).size();
}

// A bound that is `any` has no counter, so we repeat the steps under wide finite bounds.
CallBounds Rules::least_bounds_of(Steps steps) const {
  constexpr std::array times = {&CallBounds::max_delay, &CallBounds::max_pause,
                                &CallBounds::max_drift};
  StepBounds wide = bounds_;
  for (const auto time : times) {
    if (wide.calls.*time == no_bound) wide.calls.*time = static_cast<int>(steps.size());
  }
  const auto counting = std::make_shared<const Rules>(program_, wide, needed_, words_, settings_);
  const kit::Machine machine(counting, bounds_.cluster);
  CallBounds least{0, 0, 0, 0};
  std::optional<kit::World> world = machine.first_state();
  for (const auto& [action, state] : steps) {
    world = machine.after(*world, action);
    // The step can fail if the new counters have reordered two orphans.
    if (!world) return bounds_.calls;
    for (ServerId i = 1; i <= extent_.servers; ++i) {
      const Pending pending = counting->pending_in(world->node[at(i)]);
      least.max_pause = std::max(least.max_pause, pending.overdue);
      least.max_drift = std::max(least.max_drift, pending.missed);
      for (const OpenCall& call : pending.slots)
        least.max_delay = std::max(least.max_delay, call.waited);
    }
    if (!machine.kinds().is_input(action.kind)) continue;
    const Meaning& meaning = meanings_[machine.kinds().input_of(action.kind)];
    if (meaning.step == Meaning::Step::serve && calls_.is_orphan(meaning.slot))
      least.max_orphans = bounds_.calls.max_orphans;
  }
  return least;
}

bool Rules::is_beyond_terms(const Answer& answer) const {
  return !bounds_.has_any_term && !words_.is_of_simulation() && answer.term > at(bounds_.max_term);
}

bool Rules::is_beyond_entries(const Answer& answer) const {
  return bounds_.max_entries >= 0 && !words_.is_of_simulation() &&
         log_length(answer) > at(bounds_.max_entries);
}

std::string Rules::bound_in(const Answer& answer) const {
  std::string all = answer.bound;
  const auto add = [&](const std::string& text) { all += all.empty() ? text : "; " + text; };
  for (const kit::StepVariant one : kit::step_variants) {
    if (answer.choices[one] <= choices_max(one) || !bounds_.cluster.allows(one)) continue;
    add(one == kit::StepVariant::delay
            ? fmt::format("a step has only its first {} choices", choices_max(one))
            : fmt::format("only the first {} {}s of a step can fail", choices_max(one),
                          kit::operation_of(one)));
  }
  if (!answer.exit.empty() && !answer.sent.empty() &&
      bounds_.cluster.are_messages_lost_in_crash()) {
    add("this network loses what a process sends in the step in which it ends");
  }
  return all;
}

std::string Rules::name_of_bound(const std::string& text) const {
  return fmt::format("the adapter's bound \"{}\"", text);
}

std::set<kit::Cut> Rules::known_cuts() const {
  using CutKind = kit::Cut::Kind;
  std::set<kit::Cut> cuts;
  if (clients_) cuts = {{std::string(max_puts_key)}, {std::string(max_gets_key)}};
  for (const Transition* transition : program_->transitions()) {
    if (transition->request.choice > 0 && !bounds_.cluster.allows(transition->request.step_variant))
      continue;
    const Answer& answer = *transition->answer;
    const bool is_message = transition->request.kind == Request::Kind::deliver &&
                            transition->server != no_server && transition->request.call == 0;
    const CutKind kind = is_message ? CutKind::delivery : CutKind::input;
    if (is_beyond_terms(answer) || is_beyond_entries(answer)) {
      cuts.insert({is_beyond_terms(answer) ? "max_term" : "max_entries", kind});
      continue;
    }
    const bool is_first = transition->before == nullptr && transition->request.what == 0;
    if (std::string bound = bound_in(answer); !bound.empty()) {
      cuts.insert({std::move(bound), is_first ? CutKind::start : CutKind::declared});
    }
    for (ServerId to = 1; to <= extent_.servers && bounds_.cluster.has_queues(); ++to) {
      const bool fits = std::ranges::count(answer.sent, to, &Sent::to) <= bounds_.cluster.max_queue;
      if (!fits) cuts.insert({"max_queue", CutKind::burst});
    }
  }
  return cuts;
}

std::size_t Rules::repetitions(kit::Value node, unsigned input, std::size_t most,
                               bool only_state) const {
  std::optional<Answer> first;
  const auto is_within = [&](const Answer& one) {
    if (!first) first = one;
    const bool is_same = one.view == first->view && one.disk == first->disk && one.goes_on() &&
                         std::ranges::equal(one.sent, first->sent, {}, &Sent::body, &Sent::body);
    return (is_same || !only_state) && !is_beyond_terms(one) && !is_beyond_entries(one);
  };
  return program_->repetitions(*program_->history_of(hidden().number_in(node)),
                               {Request::Kind::input, no_server, meanings_[input].datum}, most,
                               is_within);
}

}  // namespace scrutineer::node

#include "programs/postgres/party.h"

#include <cmath>
#include <shared_mutex>
#include <unordered_map>

#include <fmt/format.h>

#include "model/contract.h"
#include "programs/postgres/failures.h"
#include "programs/postgres/migrations.h"
#include "programs/postgres/store.h"
#include "programs/postgres/surroundings.h"
#include "programs/postgres/views.h"
#include "programs/wire/reading.h"

namespace scrutineer::postgres {

using nlohmann::json;

// A search reaches each state of the store by a replay from its start, which must be quick. So each
// state remembers where each request has led.
struct KnownState {
  struct Step {
    KnownState* next;
    std::string answer;
    std::string notes;
  };
  StoreState state;
  std::unordered_map<std::string, Step> steps = {};
};

namespace {

bool removes(std::string& line, std::string_view member) {
  const bool is_there =
      line.size() > member.size() && line.substr(0, line.size() - 1).ends_with(member);
  if (is_there) line.erase(line.size() - 1 - member.size(), member.size());
  return is_there;
}

std::string without_explain(std::string hello) {
  (void)removes(hello, R"(,"explain":true)");
  return hello;
}

}  // namespace

struct Host::Shared {
  std::filesystem::path folder;
  Engine engine = {};
  Failures failures = {};
  std::mutex mutex = {};
  std::map<std::string, std::unique_ptr<Setup>> setups = {};  // The key is a hello.
};

// The store under the settings of one hello. The class is thread-safe.
class Host::Setup {
 public:
  Setup(Shared& shared, std::string hello, const json& greeting)
      : shared_(shared), hello_(std::move(hello)) {
    const json& own = greeting.at("postgres");
    if (const std::string path = own.value("migrations", ""); !path.empty())
      migrations_ = migrations_in(shared.folder, path);
    scripts_ = migrations_.scripts;
    if (const std::string sql = own.value("schema", ""); !sql.empty())
      std::ranges::move(scripts_in("the adapter's schema", sql), std::back_inserter(scripts_));
    view_sql_ = own.value("view", "");
    epoch_ = own.value("epoch", Milliseconds{1'800'000'000}) * 1000;
    timing_.tick = std::llround(node::Environment::of(greeting).tick_seconds() * 1000);
    timing_.memory =
        json::parse(hello_).value("/settings/memory"_json_pointer,
                                  greeting.value("/settings/memory/default"_json_pointer, 0));
  }

  [[nodiscard]] const Migrations& migrations() const { return migrations_; }

  // ---- a search

  const KnownState::Step& step_of_search(KnownState* from, const std::string& request) {
    KnownState& known = from == nullptr ? before_start_ : *from;
    {
      const std::shared_lock lock(mutex_);
      if (const auto found = known.steps.find(request); found != known.steps.end())
        return found->second;
    }
    StoreStep step = take(known.state, json::parse(request), timing_);
    json answer = answer_for(step, timing_);
    const std::string key = node::text_of_json(answer.value("state", json()));
    const std::lock_guard lock(mutex_);
    KnownState& next = states_.try_emplace(key, KnownState{std::move(step.state)}).first->second;
    const KnownState::Step made{&next, node::text_of_json(answer), node::text_of_json(step.notes)};
    return known.steps.try_emplace(request, made).first->second;
  }

  // ---- a simulation

  [[nodiscard]] Timing first_timing_of_simulation() const { return {timing_.tick, 0, epoch_}; }

  // ---- both

  [[nodiscard]] StoreStep take(const StoreState& before, const json& request,
                               const Timing& timing) {
    if (request.at("type") == "start")
      return {shared_.engine, timing, {shared_.engine.create(scripts_, timing)}};
    StoreStep step(shared_.engine, timing, before);
    step.take(request);
    for (const auto& [sql, error] : step.statements) shared_.failures.note(hello_, sql, error);
    return step;
  }

  [[nodiscard]] json answer_for(const StoreStep& step, const Timing& timing) {
    if (step.answer.contains("unsupported")) return step.answer;
    json answer = view_member(step.state.contents, timing);
    if (answer.contains("unsupported")) return answer;
    answer.update(step.answer);
    answer.update(step.state.members(!timing.present));
    return answer;
  }

 private:
  [[nodiscard]] json view_member(const Contents& contents, const Timing& timing) {
    if (view_sql_.empty()) {
      const Timing at_start = timing.present ? first_timing_of_simulation() : timing;
      return {{"view", usual_view(contents, shared_.engine.create(scripts_, at_start))}};
    }
    const Snapshot rows{contents.latest.schema, contents.latest.tables};
    Contents committed{.base = rows, .sequences = contents.sequences, .latest = rows};
    forget_old_ages(committed, timing);
    const auto effect = shared_.engine.effect_of(
        committed, {.connection = "view", .statement = {view_sql_, Row()}}, timing);
    if (!effect->obstacle.empty()) return refusal_for(*effect, "the adapter's view");
    const Reply& reply = effect->replies.at("view");
    shared_.failures.note(hello_, view_sql_, reply.error);
    // The code may create its tables later, but the first view decides whether `fencing` is on.
    if (!reply.error.empty() && reply.error.at("code") == "42P01") {
      const bool has_writes = view_sql_.find("write_term") != std::string::npos;
      return {{"view", has_writes ? json{{"term", 0}, {"write_term", 0}} : json::object()}};
    }
    if (const std::string mistake = mistake_in_view(view_sql_, reply); !mistake.empty())
      return {{"unsupported", "the adapter's view of the store " + mistake}};
    return {{"view", view_in(reply.parts.back())}};
  }

  Shared& shared_;
  const std::string hello_;
  Migrations migrations_;
  std::vector<Script> scripts_;
  std::string view_sql_;
  Milliseconds epoch_ = 0;
  Timing timing_;

  std::shared_mutex mutex_;
  KnownState before_start_;
  std::unordered_map<std::string, KnownState> states_;
};

Host::Host(std::filesystem::path folder) : shared_(new Shared{std::move(folder)}) {}

Host::~Host() {
  if (!surroundings.on_costs) return;
  const Engine::Costs costs = shared_->engine.costs();
  surroundings.on_costs(fmt::format("start {:.2f} s, work {:.2f} s, {} effects",
                                    costs.start.count(), costs.work.count(), costs.effects));
}

std::vector<std::string> Host::failing_statements(const std::string& hello) {
  return shared_->failures.sentences(hello);
}

// ---- one process

struct Party::Position {
  KnownState* searched = nullptr;
  // A simulation only runs forward, and its states seldom repeat.
  std::optional<Timing> timing;
  StoreState simulated;
};

Party::Party(Host& host, const std::string& hello, const std::string& greeting) try
    : shared_(*host.shared_),
      setup_([&]() -> Host::Setup& {
        const std::lock_guard lock(shared_.mutex);
        std::unique_ptr<Host::Setup>& known = shared_.setups[without_explain(hello)];
        if (known == nullptr)
          known =
              std::make_unique<Host::Setup>(shared_, without_explain(hello), json::parse(greeting));
        return *known;
      }()),
      explains_(hello != without_explain(hello)),
      position_(std::make_unique<Position>()) {
} catch (const json::exception& error) {
  throw kit::Refusal(fmt::format(
      R"(the node program's answer to hello is wrong: {}; accepted: "postgres": {{"schema": SQL, )"
      R"("migrations": PATH, "view": SQL, "epoch": NUMBER}})",
      printable(error.what())));
}

Party::~Party() = default;

std::vector<std::string> Party::assumptions() const {
  std::vector<std::string> all = {
      "PostgreSQL never loses a commit or fails over, and a statement takes no time unless it "
      "waits for a lock",
      "of the statements that wait for a lock, the one that has waited longest goes on first",
      "the server cancels a waiting statement whose connection has broken",
      "statements overlap only within a tick, and stall only before their first write, a lock "
      "that they try, or their commit",
      "a node's own code sees the timestamps of one tick as equal",
      "rows without an ORDER BY are sorted"};
  std::ranges::copy(setup_.migrations().skipped, std::back_inserter(all));
  return all;
}

std::vector<std::string> Party::warnings() const { return setup_.migrations().warnings; }

bool Party::is_for_store(std::string_view line) {
  if (line.starts_with(R"({"type":"start")")) {
    has_store_ = !line.starts_with(R"({"type":"start","node":"n)");
    return has_store_;
  }
  return has_store_ &&
         (line.starts_with(R"({"type":"deliver")") || line.starts_with(R"({"type":"tick")"));
}

std::string Party::answer(std::string_view line) try {
  Position& position = *position_;
  const bool is_start = line.starts_with(R"({"type":"start")");
  if (is_start) position = {};
  if (is_start && line.find(R"("seed":)") != std::string_view::npos)
    position.timing = setup_.first_timing_of_simulation();
  if (position.timing) {
    const json request = json::parse(line);
    if (request.at("type") == "tick") *position.timing->present += position.timing->tick;
    StoreStep step = setup_.take(position.simulated, request, *position.timing);
    json answer = setup_.answer_for(step, *position.timing);
    if (explains_) answer["note"] = std::move(step.notes);
    position.simulated = std::move(step.state);
    return node::text_of_json(answer);
  }
  std::string request(line);
  (void)removes(request, R"(,"digest":true)");
  const bool is_replay = removes(request, R"(,"replay":true)");
  const KnownState::Step& step = setup_.step_of_search(position.searched, request);
  position.searched = step.next;
  if (is_replay) return "{}";
  return explains_ ? fmt::format(R"({{"note":{},{})", step.notes, step.answer.substr(1))
                   : step.answer;
} catch (const json::exception& error) {
  throw kit::Refusal(fmt::format(
      "the store cannot read {}: {}; accepted: the calls to PostgreSQL of the wire's manual",
      node::quoted_line(line), printable(error.what())));
}

node::Process::Response Party::ask(std::string_view text, AskProcess ask_process,
                                   FunctionRef<void()> heed_limits) {
  SCRUTINEER_REQUIRES(text.empty() || text.ends_with('\n'));
  std::vector<std::optional<std::string>> answers;
  std::string passed;
  std::size_t count = 0;
  for (std::size_t end = 0; !text.empty(); text.remove_prefix(end + 1)) {
    const std::string_view line = text.substr(0, end = text.find('\n'));
    answers.emplace_back();
    if (is_for_store(line)) {
      if ((answers.back() = answer(line)) != "{}") heed_limits();
    } else {
      passed.append(line) += '\n';
      ++count;
    }
  }
  node::Process::Response response =
      count == 0 ? node::Process::Response() : ask_process(passed, count);
  std::vector<std::string> lines = std::exchange(response.lines, {});
  auto next = lines.begin();
  for (std::optional<std::string>& one : answers) {
    if (!one && next == lines.end()) break;
    if (!one) shared_.failures.read_place(*next);
    response.lines.push_back(one ? *std::move(one) : std::move(*next++));
  }
  std::move(next, lines.end(), std::back_inserter(response.lines));
  return response;
}

}  // namespace scrutineer::postgres

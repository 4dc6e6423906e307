#include "programs/stores/postgres/provider.h"

#include <cmath>

#include <fmt/format.h>

#include "programs/stores/postgres/failures.h"
#include "programs/stores/postgres/migrations.h"
#include "programs/stores/postgres/step.h"
#include "programs/stores/postgres/views.h"
#include "programs/stores/surroundings.h"
#include "programs/wire/reading.h"

namespace scrutineer::postgres {
namespace {

using nlohmann::json;
using stores::Options;

struct Shared {
  std::filesystem::path folder;
  Engine engine = {};
  Failures failures = {};
};

// The store under the settings of one hello. It never changes.
class Setup {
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

  [[nodiscard]] const Timing& timing_of_search() const { return timing_; }
  [[nodiscard]] Timing first_timing_of_simulation() const { return {timing_.tick, 0, epoch_}; }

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
};

class PostgresStore final : public stores::Store {
 public:
  PostgresStore(Setup& setup, const Options& options)
      : setup_(setup),
        timing_(options.use == Options::Use::search ? setup.timing_of_search()
                                                    : setup.first_timing_of_simulation()),
        explains_(options.explains) {}

  json take(const json& request) override {
    if (timing_.present && request.at("type") == "tick") *timing_.present += timing_.tick;
    StoreStep step = setup_.take(state_, request, timing_);
    json answer = setup_.answer_for(step, timing_);
    if (explains_) answer["note"] = std::move(step.notes);
    state_ = std::move(step.state);
    return answer;
  }

  [[nodiscard]] std::unique_ptr<Store> copy() const override {
    return std::make_unique<PostgresStore>(*this);
  }

  json view() override { lacks_sockets(); }
  ServerId holder() override { lacks_sockets(); }
  [[nodiscard]] std::optional<stores::Frame> frame_of(std::string_view) const override {
    lacks_sockets();
  }
  [[nodiscard]] std::string label_of(stores::ConnectionId, std::string_view) const override {
    lacks_sockets();
  }
  void serve(const stores::Call&) override { lacks_sockets(); }
  void close(stores::ConnectionId) override { lacks_sockets(); }
  void restart() override { lacks_sockets(); }
  void advance(stores::Time) override { lacks_sockets(); }
  std::optional<stores::Time> next_timer() override { lacks_sockets(); }

 private:
  [[noreturn]] static void lacks_sockets() { throw kit::Refusal("PostgreSQL has no sockets"); }

  Setup& setup_;
  Timing timing_;
  bool explains_;
  StoreState state_;
};

class PostgresProvider final : public stores::Provider {
 public:
  explicit PostgresProvider(std::filesystem::path folder) : shared_{std::move(folder)} {}

  ~PostgresProvider() override {
    if (!stores::surroundings.on_costs) return;
    const Engine::Costs costs = shared_.engine.costs();
    stores::surroundings.on_costs(fmt::format("start {:.2f} s, work {:.2f} s, {} effects",
                                              costs.start.count(), costs.work.count(),
                                              costs.effects));
  }

  std::unique_ptr<stores::Store> start(const Options& options) override {
    return std::make_unique<PostgresStore>(setup_for(options), options);
  }

  std::vector<std::string> assumptions(const Options& options) override {
    std::vector<std::string> all = {
        "PostgreSQL never loses a commit or fails over, and a statement takes no time unless it "
        "waits for a lock",
        "of the statements that wait for a lock, the one that has waited longest goes on first",
        "the server cancels a waiting statement whose connection has broken",
        "statements overlap only within a tick, and stall only before their first write, a lock "
        "that they try, or their commit",
        "a node's own code sees the timestamps of one tick as equal",
        "rows without an ORDER BY are sorted"};
    std::ranges::copy(setup_for(options).migrations().skipped, std::back_inserter(all));
    return all;
  }

  std::vector<std::string> warnings(const Options& options) override {
    return setup_for(options).migrations().warnings;
  }

  std::vector<std::string> failing_calls(const std::string& hello) override {
    return shared_.failures.sentences(hello);
  }

  void read_answer(std::string_view line) override { shared_.failures.read_place(line); }

 private:
  Setup& setup_for(const Options& options) try {
    const std::lock_guard lock(mutex_);
    std::unique_ptr<Setup>& known = setups_[options.hello];
    if (known == nullptr)
      known = std::make_unique<Setup>(shared_, options.hello, json::parse(options.greeting));
    return *known;
  } catch (const json::exception& error) {
    throw kit::Refusal(fmt::format(
        R"(the node program's answer to hello is wrong: {}; accepted: "postgres": {{"schema": SQL, )"
        R"("migrations": PATH, "view": SQL, "epoch": NUMBER}})",
        printable(error.what())));
  }

  Shared shared_;
  std::mutex mutex_;
  std::map<std::string, std::unique_ptr<Setup>> setups_;  // The key is a hello.
};

}  // namespace

std::unique_ptr<stores::Provider> make_provider(const std::filesystem::path& folder) {
  return std::make_unique<PostgresProvider>(folder);
}

}  // namespace scrutineer::postgres

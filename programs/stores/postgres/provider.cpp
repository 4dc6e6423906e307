#include "programs/stores/postgres/provider.h"

#include <fmt/format.h>

#include "programs/stores/postgres/simulation.h"
#include "programs/stores/postgres/step.h"
#include "programs/stores/postgres/views.h"
#include "programs/stores/surroundings.h"
#include "programs/wire/reading.h"

namespace scrutineer::postgres {
namespace {

using nlohmann::json;
using stores::Options;

Setup setup_of(const Options& options, const std::filesystem::path& folder, Failures& failures) {
  const json greeting = json::parse(options.greeting), &own = greeting.at("postgres");
  const json settings = json::parse(options.hello).value("settings", json::object());
  Setup setup{options.hello, failures};
  if (const std::string path = own.value("migrations", ""); !path.empty())
    setup.migrations = migrations_in(folder, path);
  setup.scripts = setup.migrations.scripts;
  if (const std::string sql = own.value("schema", ""); !sql.empty())
    std::ranges::move(scripts_in("the adapter's schema", sql), std::back_inserter(setup.scripts));
  setup.view_sql = own.value("view", "");
  setup.epoch = own.value("epoch", Milliseconds{1'800'000'000}) * 1000;
  setup.tick = std::max<Milliseconds>(options.tick.count() / 1000, 1);
  setup.memory =
      settings.value("memory", greeting.value("/settings/memory/default"_json_pointer, 0));
  return setup;
}

// It has either a state of a search, or a simulation.
class PostgresStore final : public stores::Store {
 public:
  PostgresStore(const Setup& setup, Engine& engine, ServerPool& servers, const Options& options)
      : setup_(setup), engine_(engine), explains_(options.explains) {
    if (options.use == Options::Use::ticks) timing_ = first_timing_ = {setup.tick, 0, setup.epoch};
    if (options.use == Options::Use::sockets)
      simulation_ = std::make_shared<Simulation>(servers, setup, effects, explains_);
  }

  json take(const json& request) override {
    if (timing_.present && request.at("type") == "tick") *timing_.present += timing_.tick;
    const bool is_start = request.at("type") == "start";
    StoreStep step(engine_, timing_, is_start ? StoreState{first_contents()} : state_);
    if (!is_start) step.take(request);
    for (const auto& [sql, error] : step.statements) setup_.failures.note(setup_.hello, sql, error);
    state_ = std::move(step.state);
    json answer = step.answer.contains("unsupported") ? step.answer : view_of_state();
    if (!answer.contains("unsupported")) {
      answer.update(step.answer);
      answer.update(state_.members(!timing_.present));
    }
    if (explains_) answer["note"] = std::move(step.notes);
    return answer;
  }

  [[nodiscard]] std::unique_ptr<Store> copy() const override {
    return std::make_unique<PostgresStore>(*this);
  }

  json view() override { return simulation_->view(); }
  stores::Grant grant() override { return simulation_->grant(); }
  [[nodiscard]] std::optional<stores::Frame> frame_of(std::string_view written) const override {
    return first_request(written);
  }
  [[nodiscard]] std::string label_of(stores::ConnectionId connection,
                                     std::string_view request) const override {
    return simulation_->label_of(connection, request);
  }
  void serve(const stores::Call& call) override { simulation_->serve(call); }
  void close(stores::ConnectionId connection) override { simulation_->close(connection); }
  void restart() override { simulation_->restart(); }
  void advance(stores::Time now) override { simulation_->advance(now); }
  std::optional<stores::Time> next_timer() override { return simulation_->next_timer(); }

 private:
  [[nodiscard]] Contents first_contents() { return engine_.create(setup_.scripts, first_timing_); }

  [[nodiscard]] json view_of_state() {
    const Contents& contents = state_.contents;
    if (setup_.view_sql.empty()) return {{"view", usual_view(contents, first_contents())}};
    const Snapshot rows{contents.latest.schema, contents.latest.tables};
    Contents committed{.base = rows, .sequences = contents.sequences, .latest = rows};
    forget_old_ages(committed, timing_);
    const auto effect = engine_.effect_of(
        committed, {.connection = "view", .statement = {setup_.view_sql, Row()}}, timing_);
    if (!effect->obstacle.empty()) return refusal_for(*effect, "the adapter's view");
    const Reply& reply = effect->replies.at("view");
    setup_.failures.note(setup_.hello, setup_.view_sql, reply.error);
    return view_member(setup_.view_sql, reply);
  }

  const Setup& setup_;
  Engine& engine_;
  bool explains_;
  Timing first_timing_{setup_.tick, setup_.memory}, timing_ = first_timing_;
  StoreState state_;
  std::shared_ptr<Simulation> simulation_;
};

class PostgresProvider final : public stores::Provider {
 public:
  explicit PostgresProvider(std::filesystem::path folder) : folder_(std::move(folder)) {}

  ~PostgresProvider() override {
    if (!stores::surroundings.on_costs) return;
    const Engine::Costs costs = engine_.costs();
    stores::surroundings.on_costs(fmt::format("start {:.2f} s, work {:.2f} s, {} effects",
                                              costs.start.count(), costs.work.count(),
                                              costs.effects));
  }

  std::unique_ptr<stores::Store> start(const Options& options) override {
    return std::make_unique<PostgresStore>(setup_for(options), engine_, servers_, options);
  }

  std::vector<std::string> assumptions(const Options& options) override {
    std::vector<std::string> all = {
        "PostgreSQL never loses a commit or fails over, and a statement takes no time unless it "
        "waits for a lock",
        "of the statements that wait for a lock, the one that has waited longest goes on first",
        "PostgreSQL cancels a waiting statement whose connection has broken",
        "statements overlap only within a tick, and stall only before their first write, a lock "
        "that they try, or their commit",
        "a node's own code sees the timestamps of one tick as equal",
        "rows without an ORDER BY are sorted"};
    if (options.use == Options::Use::sockets) all.resize(all.size() - 2);
    std::ranges::copy(setup_for(options).migrations.skipped, std::back_inserter(all));
    return all;
  }

  std::vector<std::string> warnings(const Options& options) override {
    return setup_for(options).migrations.warnings;
  }

  std::vector<std::string> failing_calls(const std::string& hello) override {
    return failures_.sentences(hello);
  }

  void read_answer(std::string_view line) override { failures_.read_place(line); }

 private:
  Setup& setup_for(const Options& options) try {
    const std::lock_guard lock(mutex_);
    std::unique_ptr<Setup>& known = setups_[options.hello];
    if (known == nullptr) known = std::make_unique<Setup>(setup_of(options, folder_, failures_));
    return *known;
  } catch (const json::exception& error) {
    throw kit::Refusal(fmt::format(
        R"(the node program's answer to hello is wrong: {}; accepted: "postgres": {{"schema": SQL, )"
        R"("migrations": PATH, "view": SQL, "epoch": NUMBER}})",
        printable(error.what())));
  }

  const std::filesystem::path folder_;
  Engine engine_;
  ServerPool servers_;
  Failures failures_;
  std::mutex mutex_;
  std::map<std::string, std::unique_ptr<Setup>> setups_;  // The key is a hello.
};

}  // namespace

std::unique_ptr<stores::Provider> make_provider(const std::filesystem::path& folder) {
  return std::make_unique<PostgresProvider>(folder);
}

}  // namespace scrutineer::postgres

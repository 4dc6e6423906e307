#include "programs/stores/party.h"

#include <cmath>
#include <shared_mutex>
#include <unordered_map>

#include <fmt/format.h>

#include "model/contract.h"
#include "programs/wire/reading.h"

namespace scrutineer::stores {

using nlohmann::json;

namespace {

bool removes(std::string& line, std::string_view member) {
  const bool is_there =
      line.size() > member.size() && line.substr(0, line.size() - 1).ends_with(member);
  if (is_there) line.erase(line.size() - 1 - member.size(), member.size());
  return is_there;
}

}  // namespace

// A search reaches each state of the store by a replay from its start, which must be quick. So each
// state remembers where each request has led.
struct Party::Known {
  struct Step {
    Known* next;
    std::string answer;
    std::string notes;
  };
  std::unique_ptr<Store> store;
  std::unordered_map<std::string, Step> steps = {};
};

// The states of the store under the settings of one hello. The class is thread-safe.
class Host::Searched {
 public:
  using Known = Party::Known;

  Searched(Provider& provider, Options options) {
    options.explains = true;
    before_start_.store = provider.start(options);
  }

  const Known::Step& step(Known* from, const std::string& request) {
    Known& known = from == nullptr ? before_start_ : *from;
    {
      const std::shared_lock lock(mutex_);
      if (const auto found = known.steps.find(request); found != known.steps.end())
        return found->second;
    }
    std::unique_ptr<Store> store = known.store->copy();
    json answer = store->take(json::parse(request));
    const std::string notes = node::text_of_json(answer.value("note", json::array()));
    answer.erase("note");
    const std::string key = node::text_of_json(answer.value("state", json()));
    const std::lock_guard lock(mutex_);
    Known& next = states_.try_emplace(key, Known{std::move(store)}).first->second;
    const Known::Step made{&next, node::text_of_json(answer), notes};
    return known.steps.try_emplace(request, made).first->second;
  }

 private:
  std::shared_mutex mutex_;
  Known before_start_;
  std::unordered_map<std::string, Known> states_;
};

Host::Host(std::filesystem::path folder) : folder_(std::move(folder)) {}
Host::~Host() = default;

Provider& Host::provider_for(const std::string& greeting) {
  const std::lock_guard lock(mutex_);
  if (provider_ == nullptr)
    provider_ = provider_of(node::Environment::of(json::parse(greeting)).hosted, folder_);
  return *provider_;
}

std::vector<std::string> Host::failing_calls(const std::string& hello) {
  const std::lock_guard lock(mutex_);
  return provider_ == nullptr ? std::vector<std::string>() : provider_->failing_calls(hello);
}

Options options_of(Options::Use use, std::string hello, std::string greeting) {
  const bool explains = removes(hello, R"(,"explain":true)");
  const double tick = node::Environment::of(json::parse(greeting)).tick_seconds();
  return {use, std::move(hello), std::move(greeting), Time(std::llround(tick * 1e6)), explains};
}

Party::Party(Host& host, const std::string& hello, const std::string& greeting)
    : options(options_of(Options::Use::search, hello, greeting)),
      provider(host.provider_for(greeting)),
      searched_([&]() -> Host::Searched& {
        const std::lock_guard lock(host.mutex_);
        std::unique_ptr<Host::Searched>& known = host.searched_[options.hello];
        if (known == nullptr) known = std::make_unique<Host::Searched>(provider, options);
        return *known;
      }()) {}

bool Party::is_for_store(std::string_view line) {
  if (line.starts_with(R"({"type":"start")")) {
    has_store_ = !line.starts_with(R"({"type":"start","node":"n)");
    return has_store_;
  }
  return has_store_ &&
         (line.starts_with(R"({"type":"deliver")") || line.starts_with(R"({"type":"tick")"));
}

std::string Party::answer(std::string_view line) try {
  if (line.starts_with(R"({"type":"start")")) {
    position_ = nullptr;
    Options simulated = options;
    simulated.use = Options::Use::ticks;
    simulated_ = line.find(R"("seed":)") == line.npos ? nullptr : provider.start(simulated);
  }
  if (simulated_ != nullptr) {
    json answer = simulated_->take(json::parse(line));
    answer.erase("state");
    return node::text_of_json(answer);
  }
  std::string request(line);
  (void)removes(request, R"(,"digest":true)");
  const bool is_replay = removes(request, R"(,"replay":true)");
  const Known::Step& step = searched_.step(position_, request);
  position_ = step.next;
  if (is_replay) return "{}";
  return options.explains ? fmt::format(R"({{"note":{},{})", step.notes, step.answer.substr(1))
                          : step.answer;
} catch (const json::exception& error) {
  throw kit::Refusal(
      fmt::format("the store cannot read {}: {}; accepted: the calls of the wire's manual",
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
    if (!one) provider.read_answer(*next);
    response.lines.push_back(one ? *std::move(one) : std::move(*next++));
  }
  std::move(next, lines.end(), std::back_inserter(response.lines));
  return response;
}

}  // namespace scrutineer::stores

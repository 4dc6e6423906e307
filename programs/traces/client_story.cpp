#include "programs/traces/client_story.h"

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "model/user_text.h"
#include "programs/properties/property_list.h"
#include "programs/wire/plain_text.h"
#include "programs/wire/sites.h"
#include "traces/explain/wording.h"

namespace scrutineer::node {
namespace {

using Ending = ClientOperation::Ending;

struct TracedOperation {
  ServerId node;
  std::size_t client;
  bool is_put;
  std::string value;
  std::size_t begin;
  std::size_t served = 0;  // The code has replied in this step, and the client hears it at `end`.
  std::size_t end = 0;
  Ending ending = Ending::open;
  bool is_cited = false;

  [[nodiscard]] bool has_succeeded() const { return ending == Ending::succeeded; }
  [[nodiscard]] bool precedes(const TracedOperation& other) const {
    return has_succeeded() && end < other.begin;
  }
};

class ClientStory {
 public:
  ClientStory(Story& story, const served::KitTrace& trace, const Rules& rules, const Run& run,
              bool is_loss)
      : story_(story), trace_(trace), rules_(rules), run_(run), is_loss_(is_loss) {}

  void describe() {
    for (std::size_t k = 1; k <= trace_.path.steps.size(); ++k) follow(k);
    const auto last = std::ranges::find_if(all_, [&](const TracedOperation& one) {
      return !one.is_put && one.has_succeeded() && one.end == story_.length();
    });
    if (is_client_property(trace_.property) && last != all_.end() &&
        story_.moments.back().properties.at(0) == Standing::violated)
      story_.explanation.proof = proof_of(*last);
    for (const TracedOperation& one : all_) {
      story_.operations.push_back({at(one.node) - 1, label_of(one), one.begin,
                                   one.ending == Ending::open ? story_.length() : one.end,
                                   one.ending, one.is_cited});
    }
  }

 private:
  // ---- the steps

  void follow(std::size_t k) {
    const auto& [action, state] = trace_.path.steps[k - 1];
    const kit::ActionKinds& kinds = trace_.settings.machine->kinds();
    const auto is = [&, &action = action](Meaning::Step step) {
      return kinds.is_input(action.kind) &&
             rules_.meaning_of(kinds.input_of(action.kind)).step == step;
    };
    for (const Exchange& one : run_) {
      if (one.step == k && !one.is_preview) note(one);
    }
    for (TracedOperation& one : all_) {
      if (one.ending != Ending::open) continue;
      const bool may_end = is(Meaning::Step::call) || is(Meaning::Step::answer);
      if (one.served > 0 && may_end && one.node == action.server) {
        std::tie(one.end, one.ending) = std::pair(k, Ending::succeeded);
        say(k, one.is_put ? "acknowledges " + one.value : "returns " + text_of(one.value));
      } else if (one.served == 0 && !rules_.is_up(state.node[at(one.node)])) {
        std::tie(one.end, one.ending) = std::pair(k, Ending::failed);
      }
    }
  }

  void note(const Exchange& exchange) {
    const std::size_t k = exchange.step;
    if (exchange.request.kind == Request::Kind::client) {
      const nlohmann::json request = object_in(exchange.request.line());
      const TracedOperation& one = all_.emplace_back(
          TracedOperation{exchange.server, request["client"], request["type"] == "put",
                          request.value("value", ""), k});
      story_.moments[k].event = one.is_put ? "a client writes " + one.value : "a client reads";
    }
    for (const ClientReply& reply : replies_before(*exchange.answer, exchange.crash_point)) {
      const auto one = std::ranges::find_if(all_, [&](const TracedOperation& some) {
        return some.node == exchange.server && some.client == reply.client &&
               some.ending == Ending::open;
      });
      if (one == all_.end()) continue;
      one->served = k;
      if (!one->is_put) one->value = reply.value;
      if (!reply.error) continue;
      std::tie(one->end, one->ending) = std::pair(k, Ending::failed);
      const std::string what = one->is_put ? "the write of " + one->value : "the read";
      std::vector<std::string>& twists = story_.moments[k].twists;
      if (std::ranges::count(twists, what + " fails") == 0) twists.push_back(what + " fails");
      story_.moments[k].remarks.push_back(fmt::format("{} fails: {}", what, *reply.error));
    }
  }

  void say(std::size_t k, std::string text) {
    Moment& moment = story_.moments[k];
    moment.remarks.push_back(fmt::format("n{} {}", trace_.path.steps[k - 1].first.server, text));
    if (moment.event.empty()) {
      moment.event = std::move(text);
    } else {
      moment.twists.push_back(std::move(text));
    }
  }

  // ---- words

  [[nodiscard]] TracedOperation* put_of(const std::string& value) {
    const auto found = std::ranges::find_if(
        all_, [&](const TracedOperation& one) { return one.is_put && one.value == value; });
    return found == all_.end() ? nullptr : &*found;
  }

  // Only a value that a client has written is known to need no quotes.
  [[nodiscard]] std::string text_of(const std::string& value, std::size_t size_max = 80) {
    return put_of(value) != nullptr ? value
                                    : printable(beginning_of(text_of_json(value), size_max));
  }

  [[nodiscard]] std::string label_of(const TracedOperation& one) {
    if (one.is_put) return "put " + one.value;
    return one.has_succeeded() ? "get " + text_of(one.value, 16) : "get";
  }

  // Returns "n1 acknowledged b at step 7", or "n1 read b at step 7".
  std::string end_text(TracedOperation& one) {
    one.is_cited = true;
    return fmt::format("n{} {} {} at {}", one.node, one.is_put ? "acknowledged" : "read",
                       text_of(one.value), cite_.step(one.end));
  }

  // ---- the proof

  // An operation on `value` has ended before one on a newer value has begun.
  struct Order {
    TracedOperation *older, *newer;
  };
  [[nodiscard]] std::optional<Order> order_of(const std::string& value, const std::string& newer) {
    for (TracedOperation& later : all_) {
      if (later.value != newer || !(later.is_put || later.has_succeeded())) continue;
      for (TracedOperation& earlier : all_) {
        if (earlier.value == value && earlier.precedes(later)) return Order{&earlier, &later};
      }
    }
    return std::nullopt;
  }

  // Returns the operation that has shown a newer value before the read began. An acknowledgement
  // says more than a read, and a late one says more than an early one.
  [[nodiscard]] TracedOperation* newer_than(const TracedOperation& read) {
    TracedOperation* best = nullptr;
    for (TracedOperation& one : all_) {
      if (one.value == read.value || one.value.empty() || !one.precedes(read)) continue;
      if (!read.value.empty() && !order_of(read.value, one.value)) continue;
      if (best == nullptr || one.is_put || !best->is_put) best = &one;
    }
    return best;
  }

  Sentences proof_of(TracedOperation& read) {
    Sentences proof;
    TracedOperation* const newer = newer_than(read);
    // A read can only return what is there, so a lost write was acknowledged too early.
    const TracedOperation* const put = newer == nullptr ? nullptr : put_of(newer->value);
    const TracedOperation& blamed =
        is_loss_ && put != nullptr && put->has_succeeded() ? *put : read;
    cite_.blame({.step = blamed.served, .member = changes_client, .server = blamed.node});
    if (newer == nullptr) {
      proof.push_back(cite_.sentence(end_text(read) + "."));
      if (read.value.empty() || put_of(read.value) != nullptr) return proof;
      proof.push_back(cite_.sentence(
          R"(No client has written that. The adapter's get must return just the value of a put, )"
          R"(or "" while the register is empty.)"));
      return proof;
    }
    read.is_cited = true;
    const std::string first = end_text(*newer);
    proof.push_back(cite_.sentence(
        fmt::format("{}; at {}, n{} still read {}.", first, cite_.step(read.end), read.node,
                    read.value.empty() ? "the empty register" : read.value)));
    if (read.begin < read.end)
      proof.push_back(
          cite_.sentence(fmt::format("That read began at {}.", cite_.step(read.begin))));
    if (read.value.empty()) return proof;
    const auto [older, later] = order_of(read.value, newer->value).value();
    later->is_cited = true;
    const std::string begin = cite_.step(later->begin);
    proof.push_back(cite_.sentence(
        fmt::format("{} is the newer value: {} began at {}, after {}.", newer->value,
                    later->is_put ? "its write" : "a read of it", begin, end_text(*older))));
    return proof;
  }

  Story& story_;
  const served::KitTrace& trace_;
  const Rules& rules_;
  const Run& run_;
  const bool is_loss_;
  std::vector<TracedOperation> all_;
  Citations cite_;
};

}  // namespace

void add_client_story(Story& story, const served::KitTrace& trace, const Rules& rules,
                      const Run& run, const std::optional<SimulatedRun>& simulated) {
  const bool is_loss = trace.property == no_lost_write ||
                       (simulated && std::ranges::any_of(simulated->conclusions, [](auto& one) {
                          return one.starts_with(words_of_loss);
                        }));
  ClientStory(story, trace, rules, run, is_loss).describe();
}

}  // namespace scrutineer::node

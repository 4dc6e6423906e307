#include "model/node/spot_checks.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <map>
#include <random>
#include <set>
#include <tuple>

#include <nlohmann/json.hpp>

#include "model/kit/fields.h"

namespace scrutineer::node {
namespace {

using kit::Share;
using Rows = std::vector<const History*>;

// The effort, in requests. Beyond it, an even sample of the rows must do.
constexpr std::uint64_t neighbour_requests_max = 50'000;
constexpr std::uint64_t aimed_requests_max = 100'000;
constexpr std::uint64_t walk_requests_per_row = 24;
constexpr std::uint64_t walk_requests_max = 24'000;
// Of a history; real lengths depend on which thread came first. Ticks make them longer.
constexpr std::uint64_t plain_length = 8, timed_length = 32;
constexpr int walk_moves_max = 24;
constexpr std::size_t repetitions = 40;
constexpr std::size_t repetitions_of_input = 300;
constexpr std::size_t states_per_idle_input = 4;

struct Local {
  const History* first = nullptr;
  const History* other = nullptr;  // a second way in
  Rows idle = {}, changing = {};
};

// A history from a start on. The answers from `replayed` on are compared.
struct Trial {
  Rows rows;
  std::size_t replayed = 0;
};

Rows rows_to(const History* last) {
  Rows all;
  for (; last != nullptr; last = last->before) all.push_back(last);
  std::ranges::reverse(all);
  return all;
}

Program::Requests requests_in(const Rows& rows) {
  Program::Requests all;
  for (const History* row : rows) all.push_back(row->request);
  return all;
}

Rows joined(Rows rows, const Rows& more) {
  rows.insert(rows.end(), more.begin(), more.end());
  return rows;
}

class SpotChecks {
 public:
  SpotChecks(Program& program, const kit::Bounds& bounds, Share share, std::uint64_t seed)
      : program_(program), share_(share), random_(seed), rows_(program.rows()) {
    for (const auto& [name, most] : bounds.max_inputs) budgets_[number_of_json(name)] = most;
    std::erase_if(rows_, [](const History* row) { return row->answer->is_end; });
    for (const History* row : rows_) {
      const std::uint64_t from = row->before == nullptr ? 0 : row->before->local;
      if (row->local != 0 && row->local != from && row->answer->state) {
        Local& there = locals_[row->local];
        there.first = program.history_of(row->local);
        if (there.other == nullptr && row != there.first) there.other = row;
        if (from == 0) (row->request.what == 0 ? starts_ : restarts_).push_back(row);
      }
      if (from == 0 || !row->before->answer->state) continue;
      (row->local == from ? locals_[from].idle : locals_[from].changing).push_back(row);
    }
    // The program was asked its idle rows in their order, so the reverse shows more.
    for (auto& [hash, one] : locals_) std::ranges::reverse(one.idle);
  }

  SpotCheckCounts run() {
    SpotCheckCounts counts;
    counts.all = try_all(neighbours());
    std::vector<Trial> trials = walks();
    add_repetitions(trials);
    counts.all += try_all(trials);
    counts.aimed = try_all(aimed(trials));
    counts.all += counts.aimed;
    const std::size_t stride = rows_.size() * usual_length() / neighbour_requests_max + 1;
    share_(rows_.size() / stride,
           [&](std::size_t k) { program_.require_any_order(*rows_[k * stride]); });
    return counts;
  }

 private:
  [[nodiscard]] std::uint64_t usual_length() const {
    return program_.dialect.environment.has_time() ? timed_length : plain_length;
  }

  // ---- which histories

  // Each of the local state's rows after this way in; of those that change it, every stride-th.
  static void add_rows_after(const Rows& way, const Local& local, std::size_t first,
                             std::size_t stride, std::vector<Trial>& trials) {
    for (std::size_t k = first % stride; k < local.changing.size(); k += stride) {
      trials.push_back({joined(way, {local.changing[k]}), way.size()});
    }
  }

  [[nodiscard]] std::vector<Trial> neighbours() const {
    std::uint64_t cost = 0;
    for (const auto& [hash, one] : locals_) {
      cost += one.changing.size() * (one.idle.size() + 2 * usual_length());
    }
    const std::size_t stride = cost / neighbour_requests_max + 1;
    std::vector<Trial> trials;
    std::size_t k = 0;
    for (const auto& [hash, one] : locals_) {
      const Rows first = rows_to(one.first);
      if (!one.idle.empty()) {
        if (k % stride == 0) trials.push_back({joined(first, one.idle), first.size()});
        add_rows_after(joined(first, one.idle), one, k, stride, trials);
      }
      if (one.other != nullptr) {
        const Rows other = rows_to(one.other);
        add_rows_after(other, one, k, stride, trials);
        if (k % stride == 0) trials.push_back({joined(other, one.idle), other.size()});
      }
      ++k;
    }
    return trials;
  }

  // Appends the row, unless the history has used up the budget of its input.
  bool append(Rows& rows, const History* row) const {
    const auto budget = budgets_.find(row->request.what);
    if (budget != budgets_.end() && row->request.kind == Request::Kind::input &&
        std::ranges::count(rows, row->request, &History::request) >= budget->second) {
      return false;
    }
    rows.push_back(row);
    return true;
  }

  // Of a few rows by chance, the one whose local state walks have entered least. Most rows lead to
  // the same few states, such as a follower of the last term, and little happens after those.
  const History* next_move(const Rows& changing) {
    const History* best = nullptr;
    for (std::uint64_t tries = 1 + random_() % 6; tries > 0; --tries) {
      const History* const one = changing[random_() % changing.size()];
      if (best == nullptr || visits_[one->local] < visits_[best->local]) best = one;
    }
    return best;
  }

  void walk_on(Rows& rows) {
    for (int move = 0; move < walk_moves_max; ++move) {
      const auto here = locals_.find(rows.back()->local);
      if (here == locals_.end()) return;
      const auto& [first, other, idle, changing] = here->second;
      for (std::uint64_t k = random_() % 6; k > 0 && !idle.empty(); --k) {
        (void)append(rows, idle[random_() % idle.size()]);
      }
      if (changing.empty()) return;
      const History* const next = next_move(changing);
      if (append(rows, next)) ++visits_[next->local];
    }
  }

  [[nodiscard]] std::vector<Trial> walks() {
    const std::uint64_t most = std::min(rows_.size() * walk_requests_per_row, walk_requests_max);
    std::vector<Trial> trials;
    for (std::uint64_t cost = 0; cost < most && !starts_.empty();
         cost += trials.back().rows.size()) {
      const Rows& starts = random_() % 2 == 0 && !restarts_.empty() ? restarts_ : starts_;
      const History* const start = starts[random_() % starts.size()];
      walk_on(trials.emplace_back(Trial{{start}}).rows);
    }
    return trials;
  }

  [[nodiscard]] const History* row_after(const History& last, const Request& request) const {
    const auto here = locals_.find(last.local);
    if (here == locals_.end()) return nullptr;
    for (const Rows* rows : {&here->second.idle, &here->second.changing}) {
      const auto found = std::ranges::find(*rows, request, &History::request);
      if (found != rows->end()) return *found;
    }
    return nullptr;
  }

  // Repeats each input, and a message of each type, in each role. A counter may show only in a
  // later step, so the idle rows and a walk follow. An input that seems to do nothing is repeated
  // in several local states, since a timer that runs out may have nothing to change in the first.
  void add_repetitions(std::vector<Trial>& trials) {
    using Key = std::tuple<ServerId, std::string, std::string>;  // node, role, input or type
    std::map<Key, std::set<std::uint64_t>> done;                 // in which local states
    for (std::size_t walk = 0, walks = trials.size(); walk < walks; ++walk) {
      const Rows way = trials[walk].rows;
      for (auto row = way.begin() + 1; row != way.end(); ++row) {
        const Request& request = (*row)->request;
        const bool is_input = request.kind == Request::Kind::input;
        auto& locals = done[{(*row)->server, row[-1]->answer->role, name_of(request)}];
        const bool seems_idle = is_input && (*row)->local == row[-1]->local;
        if (locals.size() >= (seems_idle ? states_per_idle_input : 1)) continue;
        if (locals.contains(row[-1]->local)) continue;
        Rows rows(way.begin(), row);
        const std::size_t before = rows.size();
        for (const History* next = *row; next != nullptr && append(rows, next);) {
          const bool is_enough =
              rows.size() - before == (is_input ? repetitions_of_input : repetitions);
          next = is_enough ? nullptr : row_after(*next, request);
        }
        if (rows.size() - before < repetitions) continue;
        locals.insert(row[-1]->local);
        const auto here = locals_.find(rows.back()->local);
        if (here != locals_.end() && locals.size() == 1) {
          add_rows_after(rows, here->second, 0, here->second.changing.size() / 4 + 1, trials);
          for (const History* idle : here->second.idle) (void)append(rows, idle);
        }
        walk_on(rows);
        trials.push_back({std::move(rows), before});
      }
    }
  }

  const std::string& name_of(const Request& request) {
    std::string& name = names_[request.what];
    if (!name.empty()) return name;
    const std::string& text = kit::datum_of(request.what).json;
    const bool has_body = request.kind == Request::Kind::deliver && request.what != 0;
    return name = has_body ? type_of_body(object_in(text)) : text;
  }

  // The shortest ways first: they have the plainest values.
  [[nodiscard]] std::vector<Trial> aimed(const std::vector<Trial>& tried) const {
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::pair<std::size_t, std::size_t>> ways;
    for (std::size_t t = 0; t < tried.size(); ++t) {
      for (std::size_t k = 0; k < whole_states_[t].size(); ++k) {
        const std::pair way(tried[t].replayed + k + 1, t);
        const std::uint64_t local = tried[t].rows[way.first - 1]->local;
        if (whole_states_[t][k] == 0 || !locals_.contains(local)) continue;
        auto& known = ways.try_emplace({local, whole_states_[t][k]}, way).first->second;
        known = std::min(known, way);
      }
    }
    std::set<std::pair<std::size_t, std::size_t>> by_length;
    for (const auto& [value, way] : ways) by_length.insert(way);
    const std::uint64_t most = std::min(rows_.size() * 4 * plain_length, aimed_requests_max);
    std::vector<Trial> trials;
    std::uint64_t cost = 0;
    for (const auto& [length, t] : by_length) {
      if (cost > most) break;
      const Rows way(tried[t].rows.begin(),
                     tried[t].rows.begin() + static_cast<std::ptrdiff_t>(length));
      const Local& local = locals_.at(way.back()->local);
      const std::size_t known = trials.size();
      trials.push_back({joined(way, local.idle), length});
      add_rows_after(way, local, t, local.changing.size() / 8 + 1, trials);
      cost += (trials.size() - known) * length + local.idle.size();
    }
    return trials;
  }

  // ---- trying them

  // Where a history first gets another answer than its row has; `place` is its size if nowhere.
  struct Mismatch {
    std::size_t place;
    std::uint64_t effect = 0;
  };
  Mismatch try_one(const Trial& trial, std::vector<std::uint64_t>& whole_states) const {
    if (trial.replayed == trial.rows.size()) return {trial.rows.size()};
    std::size_t place = trial.replayed;
    for (const auto [effect, whole] : program_.digests(requests_in(trial.rows), trial.replayed)) {
      if (effect != trial.rows[place]->answer->effect) return {place, effect};
      if (!program_.dialect.left_out.empty()) whole_states.push_back(whole);
      ++place;
    }
    return {place};
  }

  // Returns how many answers it has compared. The first trial that fails is the one to show.
  std::uint64_t try_all(const std::vector<Trial>& trials) {
    std::vector<Mismatch> found(trials.size());
    std::atomic<std::size_t> first_failed{trials.size()};
    whole_states_.assign(trials.size(), {});
    share_(trials.size(), [&](std::size_t k) {
      if (k > first_failed) return;
      found[k] = try_one(trials[k], whole_states_[k]);
      std::size_t known = first_failed;
      while (found[k].place < trials[k].rows.size() && k < known &&
             !first_failed.compare_exchange_weak(known, k)) {
      }
    });
    if (first_failed < trials.size()) refuse(trials[first_failed].rows, found[first_failed]);
    std::uint64_t count = 0;
    for (const Trial& one : trials) count += one.rows.size() - one.replayed;
    return count;
  }

  // Nobody can read a history of hundreds of steps. So it loses each stretch that ends in the local
  // state where it began, as long as some answer stays wrong.
  [[noreturn]] void refuse(Rows rows, Mismatch mismatch) const {
    rows.resize(mismatch.place + 1);
    int tries = 200;
    std::vector<std::uint64_t> ignored;
    for (std::size_t size = std::bit_floor(rows.size()); size > 0; size /= 2) {
      for (std::size_t k = 1; k + size < rows.size() && tries > 0 && program_.mishaps() == 0;) {
        const auto begin = rows.begin() + static_cast<std::ptrdiff_t>(k);
        const auto end = begin + static_cast<std::ptrdiff_t>(size);
        if (begin[-1]->local == end[-1]->local && tries-- > 0) {
          const Trial shorter{joined({rows.begin(), begin}, {end, rows.end()})};
          if (const Mismatch found = try_one(shorter, ignored); found.place < shorter.rows.size()) {
            rows = shorter.rows;
            rows.resize((mismatch = found).place + 1);
            continue;
          }
        }
        k += size;
      }
    }
    program_.refuse_state(*rows.back(), requests_in(rows), mismatch.effect);
  }

  Program& program_;
  Share share_;
  std::mt19937_64 random_;  // its sequence is the same everywhere, unlike a distribution's
  Rows rows_, starts_, restarts_;
  std::map<std::uint64_t, Local> locals_;
  std::map<std::uint64_t, std::ptrdiff_t> budgets_;       // by the datum of an input's name
  std::map<std::uint64_t, std::uint64_t> visits_;         // by local state
  std::map<std::uint64_t, std::string> names_;            // by datum
  std::vector<std::vector<std::uint64_t>> whole_states_;  // of the last trials, by compared answer
};

}  // namespace

SpotCheckCounts spot_check(Program& program, const kit::Bounds& bounds, Share share,
                           std::uint64_t seed) {
  return SpotChecks(program, bounds, share, seed).run();
}

}  // namespace scrutineer::node

#include "model/reduction/relative_terms.h"

#include <algorithm>
#include <numeric>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "model/kit/texts.h"
#include "model/packed/state_bits.h"
#include "model/settings.h"

namespace scrutineer::kit {
namespace {

constexpr TermRange no_terms{255, 0};

bool has_terms(std::span<const FieldPlace> fields) {
  return terms_in(fields, 0, no_terms).least != no_terms.least;
}

[[noreturn]] void refuse_terms(const std::string& why) {
  throw SettingError("", fmt::format("the question is about any number of terms, and {}; accepted: "
                                     "rules that only compare terms and never go back; for other "
                                     "rules, max_term without max_lag, or loops with fast messages",
                                     why));
}

// Holds each row of one node against that of the terms before.
class RowCheck {
 public:
  RowCheck(const Tables& tables, ServerId i)
      : tables_(tables),
        rules_(tables.protocol()),
        i_(i),
        locals_(tables.locals(i)),
        by_value_(tables.locals_by_value(i)) {}

  void run() const {
    const ActionKinds& kinds = tables_.kinds();
    const auto own = [&](const Event& event, const auto& effects) {
      compare(effects, effects, true, event);
    };
    for (unsigned kind = 0; kind < kinds.first_delivery; ++kind) {
      own({Event::Kind::input, kind}, tables_.of_input(kind, i_));
    }
    own({Event::Kind::crash}, tables_.of_crash(i_));
    own({Event::Kind::restart}, tables_.of_restart(i_));
    for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
      const Event event{Event::Kind::input, kinds.input_of(kind)};
      for (const SharedEffects& by_service : tables_.of_shared(event.number, i_)) {
        for (const auto& effects : by_service) own(event, effects);
      }
    }
    for (std::size_t m = 0; m < tables_.messages().size(); ++m) {
      if (tables_.messages()[m].envelope.to == i_) compare_deliveries(m);
    }
  }

 private:
  [[nodiscard]] TermRange terms_of(std::size_t local) const {
    return terms_in(rules_.node_fields(), locals_[local], no_terms);
  }

  void compare_deliveries(std::size_t m) const {
    const Letter& letter = tables_.messages()[m];
    const auto fields = rules_.message_fields();
    const unsigned type = letter.envelope.type;
    // While a message has an old entry, terms are as they were.
    if (least_entry_term(fields, letter.value, type, no_terms.least) < least_relative_term) return;
    const auto lower = tables_.lowered(m);
    const bool is_in_reach =
        terms_in(fields, letter.value, no_terms, type).greatest < rules_.extent().terms;
    for (const std::size_t way : tables_.ways_of(m)) {
      compare(tables_.of_delivery(m, way),
              lower ? tables_.of_delivery(*lower, way) : Tables::Effects{}, is_in_reach,
              {Event::Kind::delivery, 0, letter.value});
    }
  }

  // `lower`: empty if the event is never lowered. `is_in_reach`: no bound may withhold it.
  template <class Effects>
  void compare(const Effects& effects, const Effects& lower, bool is_in_reach,
               const Event& event) const {
    tables_.poll();
    for (const std::size_t l : by_value_) {
      const TermRange terms = terms_of(l);
      if (terms.least < least_relative_term) continue;
      // In the last term the bound may withhold a step; but one that is taken there is believed.
      const bool is_idle = !effects[l].is_possible() ||
                           (effects[l].next == l && tables_.gains()[effects[l].gain].sent.empty());
      if (terms.greatest >= rules_.extent().terms && is_idle) continue;
      if (effects[l].is_possible() && terms_of(effects[l].next).least < least_relative_term) {
        refuse_fall(l, event, effects[l].next);
      }
      const auto before = tables_.lowered(i_, l);
      if (!before || lower.empty() || (!is_in_reach && !effects[l].is_possible())) continue;
      if (is_put_off(effects[l], lower[*before])) continue;
      if (!is_same(effects[l], lower[*before])) refuse_change(l, event, effects[l], lower[*before]);
    }
  }

  [[noreturn]] void refuse_fall(std::size_t local, const Event& event, std::size_t next) const {
    const auto fields = rules_.node_fields();
    const auto least_in = [&](const FieldPlace& one) {
      return terms_in({&one, 1}, locals_[next], no_terms).least;
    };
    const FieldPlace& member = *std::ranges::min_element(fields, {}, least_in);
    refuse_terms(fmt::format("{} goes back to term {}",
                             describe_turn(rules_, i_, locals_[local], event, &member),
                             least_in(member)));
  }

  [[noreturn]] void refuse_change(std::size_t local, const Event& event, const Effect& effect,
                                  const Effect& lower) const {
    const bool are_steps = effect.is_possible() && lower.is_possible();
    const auto lowered = are_steps ? tables_.lowered(i_, effect.next) : std::nullopt;
    const FieldPlace* const member =
        lowered ? first_difference(rules_.node_fields(), locals_[*lowered], locals_[lower.next])
                : nullptr;
    refuse_terms(fmt::format("{} behaves differently one term earlier{}",
                             describe_turn(rules_, i_, locals_[local], event, member),
                             rules_.term_period() > 1 ? ", as turn_of does" : ""));
  }

  // A search that comes to a marked lower row is not believed, so that row needs no comparison yet.
  // A higher row that leads outside is never searched, so it has to be learned to be compared.
  [[nodiscard]] bool is_put_off(const Effect& effect, const Effect& lower) const {
    if (lower.is_marked()) return true;
    if (!effect.is_marked() || effect.is_fault()) return false;
    tables_.meet(effect, {});
    return true;
  }

  [[nodiscard]] bool is_same(const Effect& effect, const Effect& lower) const {
    if (!effect.is_possible() || !lower.is_possible()) {
      return effect.next == lower.next && !effect.is_marked();
    }
    std::set<std::optional<std::uint16_t>> sent;
    for (const std::uint16_t m : tables_.gains()[effect.gain].sent) sent.insert(tables_.lowered(m));
    const auto& others = tables_.gains()[lower.gain].sent;
    return tables_.lowered(i_, effect.next) == lower.next &&
           sent == decltype(sent)(others.begin(), others.end());
  }
  [[nodiscard]] bool is_same(const SharedEffect& effect, const SharedEffect& lower) const {
    return is_same(static_cast<const Effect&>(effect), static_cast<const Effect&>(lower)) &&
           (!effect.is_possible() || effect.service == lower.service);
  }

  const Tables& tables_;
  const Protocol& rules_;
  ServerId i_;
  std::span<const Value> locals_;
  std::vector<std::uint32_t> by_value_;  // the row that is named must not depend on numbers
};

// Whom a node hears has to be the same too.
void compare_signals(const Tables& tables) {
  const Protocol& rules = tables.protocol();
  std::set<std::pair<int, int>> signals;  // as it is, and a term earlier
  std::set<std::pair<int, int>> heeded;
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    for (std::size_t l = 0; l < tables.locals(i).size(); ++l) {
      const auto lower = tables.lowered(i, l);
      const Value node = tables.locals(i)[l];
      if (!lower || !rules.is_up(node)) continue;
      const Value before = tables.locals(i)[*lower];
      signals.emplace(rules.signal(i, node), rules.signal(i, before));
      heeded.emplace(rules.heeds(i, node).least, rules.heeds(i, before).least);
      if (rules.heeds(i, node).of != rules.heeds(i, before).of ||
          rules.company(node) != rules.company(before)) {
        refuse_terms(
            fmt::format("{} waits for different nodes one term earlier", describe(rules, i, node)));
      }
    }
  }
  for (const auto& [signal, signal_before] : signals) {
    for (const auto& [least, least_before] : heeded) {
      if ((signal >= std::max(least, 1)) == (signal_before >= std::max(least_before, 1))) continue;
      refuse_terms("whether a signal is heeded depends on how high the terms are");
    }
  }
}

void require_comparisons(const Tables& tables) {
  const Protocol& rules = tables.protocol();
  require_copies(tables.machine());
  const auto& inputs = rules.inputs();
  const auto services = rules.services();
  if (std::any_of(inputs.begin(), inputs.end(), [](const auto& one) { return one.is_common; }) ||
      std::any_of(services.begin(), services.end(),
                  [](const auto& one) { return has_terms(one.fields); }) ||
      tables.kinds().first_post < tables.kinds().torn) {
    refuse_terms("terms are lowered in nodes and between them only, not in services or clocks");
  }
  for (ServerId i = 1; i <= rules.servers(); ++i) RowCheck(tables, i).run();
  compare_signals(tables);
}

}  // namespace

bool has_terms(const Protocol& protocol) { return has_terms(protocol.node_fields()); }

void require_copies(const Machine& machine) {
  if (machine.bounds().network == Network::duplicating || !has_terms(machine.protocol())) return;
  throw SettingError("network",
                     "the question is about any number of terms, but the number of old messages "
                     "matters when each is delivered only once; accepted: duplicating");
}

RelativeTerms::RelativeTerms(std::shared_ptr<const Tables> tables)
    : tables_(std::move(tables)), kept_(tables_->layout().bits.word_count(), ~std::uint64_t{0}) {
  const Protocol& rules = tables_->protocol();
  const Layout& layout = tables_->layout();
  if (!has_terms(rules)) return;
  require_comparisons(*tables_);
  std::vector<FieldPlace> fields(rules.node_fields().begin(), rules.node_fields().end());
  std::erase_if(fields, [](const FieldPlace& one) { return one.kind != FieldKind::term; });
  for (ServerId i = 1; i <= rules.servers(); ++i) {
    for (std::size_t l = 0; l < tables_->locals(i).size(); ++l) {
      locals_[at(i)].push_back({terms_in(fields, tables_->locals(i)[l], no_terms),
                                tables_->lowered(i, l).value_or(none)});
    }
  }
  for (std::size_t m = 0; m < tables_->messages().size(); ++m) {
    const auto lower = tables_->lowered(m);
    if (lower != m)
      aging_.emplace_back(layout.message_bit[m], lower ? layout.message_bit[*lower] : none);
  }
  for (const BitField& record : layout.record) record.write(kept_, 0);
  layout.seen.write(kept_, 0);
  for (const std::size_t bit : layout.mark_bit) kept_[bit / 64] &= ~(std::uint64_t{1} << bit % 64);
}

void RelativeTerms::forget_history(std::span<std::uint64_t> words) const {
  for (std::size_t w = 0; w < kept_.size(); ++w) words[w] &= kept_[w];
}

TermRange RelativeTerms::terms_of(std::span<const std::uint64_t> words, ServerSet parts) const {
  TermRange all = no_terms;
  for (std::size_t i = 1; i < locals_.size() && !locals_[i].empty(); ++i) {
    if (!parts.contains(static_cast<ServerId>(i))) continue;
    const TermRange& terms = locals_[i][tables_->layout().node[i].read(words)].terms;
    all = {std::min(all.least, terms.least), std::max(all.greatest, terms.greatest)};
  }
  return all;
}

// (Who has no term yet is as far behind as one in the first.)
bool RelativeTerms::is_beyond(std::span<const std::uint64_t> words, ServerSet parts,
                              int span) const {
  const TermRange terms = terms_of(words, parts);
  return terms.greatest > 0 &&
         terms.greatest >= std::clamp(terms.least, 1, least_relative_term) + span;
}

bool RelativeTerms::lower(std::span<std::uint64_t> words, ServerSet parts) const {
  bool has_lowered = false;
  while (lower_once(words, parts)) has_lowered = true;
  return has_lowered;
}

bool RelativeTerms::lower_once(std::span<std::uint64_t> words, ServerSet parts) const {
  const TermRange terms = terms_of(words, parts);
  if (terms.greatest == 0 || terms.least <= least_relative_term) return false;
  WideState lower{};
  std::copy_n(words.begin(), kept_.size(), lower.begin());
  for (std::size_t i = 1; i < locals_.size() && !locals_[i].empty(); ++i) {
    if (!parts.contains(static_cast<ServerId>(i))) continue;
    const BitField& place = tables_->layout().node[i];
    const std::uint32_t local = locals_[i][place.read(words)].lowered;
    if (local == none) return false;
    place.write(lower, local);
  }
  for (const auto& [from, to] : aging_) lower[from / 64U] &= ~(std::uint64_t{1} << from % 64U);
  for (const auto& [from, to] : aging_) {
    if (!has_bit(words, from)) continue;
    if (to == none) return false;
    set_bit(lower, to);
  }
  std::copy_n(lower.begin(), kept_.size(), words.begin());
  return true;
}

}  // namespace scrutineer::kit

#include "model/reduction/exchange.h"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>

namespace scrutineer::kit {
namespace {

// Two servers exchanged: what that makes of all numbers, and whether the rules stay what they are.
class Exchange {
 public:
  Exchange(const Tables& tables, const Renaming& same, ServerId a)
      : tables_(tables), servers_(tables_.bounds().servers), renaming_(same) {
    std::swap(renaming_.to[at(a)], renaming_.to[at(a) + 1]);
    renaming_.at = renaming_.to;
  }

  /// Nothing if some rule would change.
  std::optional<Renaming> run() {
    if (!find_numbers()) return std::nullopt;
    find_gains();
    if (!keeps_rules()) return std::nullopt;
    return std::move(renaming_);
  }

 private:
  static constexpr std::uint32_t nothing = ~std::uint32_t{0};

  [[nodiscard]] ServerId to(ServerId i) const { return renaming_.to[at(i)]; }
  [[nodiscard]] const Protocol& protocol() const { return tables_.protocol(); }

  bool find_numbers() {
    for (ServerId i = 1; i <= servers_; ++i) {
      if (renamed(protocol().node_fields(), protocol().initial(i), renaming_.to) !=
          protocol().initial(to(i))) {
        return false;
      }
      const auto locals = tables_.locals(i);
      for (std::size_t l = 0; l < locals.size(); ++l) {
        const Value other = renamed(protocol().node_fields(), locals[l], renaming_.to);
        const auto number = tables_.local_of(to(i), other);
        if (!number) return false;
        renaming_.local[at(i)][l] = *number;
      }
    }
    for (std::size_t k = 0; k < protocol().services().size(); ++k) {
      const auto states = tables_.service_states(k);
      for (std::size_t s = 0; s < states.size(); ++s) {
        const Value other = renamed(protocol().services()[k].fields, states[s], renaming_.to);
        const auto number = tables_.service_state_of(k, other);
        if (!number) return false;
        renaming_.service[k][s] = *number;
      }
    }
    for (std::size_t m = 0; m < tables_.messages().size(); ++m) {
      const auto number = tables_.number_of(
          renamed(protocol().message_fields(), tables_.messages()[m].value, renaming_.to));
      if (!number) return false;
      renaming_.message[m] = *number;
    }
    for (std::size_t m = 0; m < tables_.marks().size(); ++m) {
      const auto number = tables_.number_of_mark(
          renamed(protocol().mark_fields(), tables_.marks()[m], renaming_.to));
      if (!number) return false;
      renaming_.mark[m] = *number;
    }
    const CutCode& cuts = tables_.cut_code();
    for (std::size_t c = 0; c < renaming_.cut.size(); ++c) {
      const bool is_of_links = tables_.bounds().cut == CutKind::links;
      const std::uint64_t code = is_of_links ? std::uint64_t{1} << c : c;
      const std::uint64_t other = cuts.encode(renamed(cuts.decode(code), renaming_.to));
      const auto link = static_cast<std::uint64_t>(std::bit_width(other)) - 1;
      renaming_.cut[c] = static_cast<std::uint16_t>(is_of_links ? link : other);
    }
    return true;
  }

  // Sends in the order that matters: where links are queues, that of each link.
  Gain in_order(Gain gain) const {
    const auto key = [&](std::uint16_t m) {
      return tables_.bounds().has_queues() ? tables_.messages()[m].envelope.to : int{m};
    };
    std::stable_sort(gain.sent.begin(), gain.sent.end(),
                     [&](std::uint16_t a, std::uint16_t b) { return key(a) < key(b); });
    std::sort(gain.marks.begin(), gain.marks.end());
    return gain;
  }

  void find_gains() {
    std::map<Gain, std::uint32_t> known;
    for (const Gain& gain : tables_.gains()) {
      const auto number = static_cast<std::uint32_t>(known.size());
      gain_.push_back(known.emplace(in_order(gain), number).first->second);
    }
    for (Gain gain : tables_.gains()) {
      for (std::uint16_t& m : gain.sent) m = renaming_.message[m];
      for (std::uint16_t& m : gain.marks) m = renaming_.mark[m];
      gain.node = to(gain.node);
      const auto found = known.find(in_order(std::move(gain)));
      renamed_gain_.push_back(found == known.end() ? nothing : found->second);
    }
  }

  [[nodiscard]] bool is_same(ServerId i, const Effect& effect, const Effect& other) const {
    if (!effect.is_possible() || !other.is_possible()) {
      return effect.is_possible() == other.is_possible();
    }
    return renaming_.local[at(i)][effect.next] == other.next &&
           renamed_gain_[effect.gain] == gain_[other.gain];
  }
  [[nodiscard]] bool are_same(ServerId i, Tables::Effects effects, Tables::Effects others) const {
    for (std::size_t l = 0; l < effects.size(); ++l) {
      if (!is_same(i, effects[l], others[renaming_.local[at(i)][l]])) return false;
    }
    return true;
  }

  [[nodiscard]] bool keeps_rules() const {
    const ActionKinds& kinds = tables_.kinds();
    for (ServerId i = 1; i <= servers_; ++i) {
      for (unsigned k = 0; k < kinds.first_delivery; ++k) {
        if (!are_same(i, tables_.of_input(k, i), tables_.of_input(k, to(i)))) return false;
      }
      for (unsigned kind = kinds.first_shared; kind < kinds.first_post; ++kind) {
        if (!keeps_input(i, kinds.input_of(kind))) return false;
      }
      if (!are_same(i, tables_.of_crash(i), tables_.of_crash(to(i))) ||
          !are_same(i, tables_.of_restart(i), tables_.of_restart(to(i))) || !keeps_signals(i)) {
        return false;
      }
    }
    for (std::size_t m = 0; m < tables_.messages().size(); ++m) {
      const Letter& letter = tables_.messages()[m];
      const ServerId i = letter.envelope.to;
      const std::uint16_t other = renaming_.message[m];
      if (letter.service >= 0 &&
          !keeps_shared(i, letter.service, tables_.of_post(m), tables_.of_post(other))) {
        return false;
      }
      for (const std::size_t way : tables_.ways_of(m)) {
        if (letter.service < 0 &&
            !are_same(i, tables_.of_delivery(m, way), tables_.of_delivery(other, way))) {
          return false;
        }
      }
    }
    return true;
  }

  // An input in which others take part. Who it is about has another name too; who is chosen is not
  // said by name.
  [[nodiscard]] bool keeps_input(ServerId i, unsigned input) const {
    const InputText& text = protocol().inputs()[input];
    const std::span<const SharedEffects> all = tables_.of_shared(input, i);
    const std::span<const SharedEffects> others = tables_.of_shared(input, to(i));
    for (std::size_t way = 0; way < all.size(); ++way) {
      const std::size_t other = text.has_peer ? at(to(static_cast<ServerId>(way) + 1)) - 1 : way;
      const int service = text.is_common ? -1 : text.service;
      if (!keeps_shared(i, service, all[way], others[other])) return false;
    }
    return i != 1 || !text.is_common || text.service < 0 || keeps_service_turns(input);
  }

  [[nodiscard]] bool keeps_shared(ServerId i, int service, const SharedEffects& effects,
                                  const SharedEffects& others) const {
    const std::vector<std::uint32_t>& local = renaming_.local[at(i)];
    for (std::size_t s = 0; s < effects.size(); ++s) {
      const std::vector<SharedEffect>& there = others[service_after(service, s)];
      for (std::size_t l = 0; l < effects[s].size(); ++l) {
        const SharedEffect& effect = effects[s][l];
        const SharedEffect& other = there[local[l]];
        if (!is_same(i, effect, other) || effect.is_wanted != other.is_wanted) return false;
        if (effect.is_possible() && service_after(service, effect.service) != other.service) {
          return false;
        }
      }
    }
    return true;
  }
  [[nodiscard]] std::size_t service_after(int service, std::size_t state) const {
    return service < 0 ? state : renaming_.service[static_cast<std::size_t>(service)][state];
  }

  [[nodiscard]] bool keeps_service_turns(unsigned input) const {
    const int service = protocol().inputs()[input].service;
    for (const std::vector<SharedEffect>& effects : tables_.all_service_turns(input)) {
      for (std::size_t s = 0; s < effects.size(); ++s) {
        const SharedEffect& effect = effects[s];
        const SharedEffect& other = effects[service_after(service, s)];
        if (effect.is_possible() != other.is_possible() || effect.is_wanted != other.is_wanted) {
          return false;
        }
        if (effect.is_possible() && service_after(service, effect.service) != other.service) {
          return false;
        }
      }
    }
    return true;
  }

  [[nodiscard]] bool keeps_signals(ServerId i) const {
    const auto others = tables_.locals(to(i));
    for (std::size_t l = 0; l < tables_.locals(i).size(); ++l) {
      const Value node = tables_.locals(i)[l];
      const Value other = others[renaming_.local[at(i)][l]];
      const Heed heed = protocol().heeds(i, node);
      const Heed heed_there = protocol().heeds(to(i), other);
      if (protocol().signal(node) != protocol().signal(other) || heed.least != heed_there.least) {
        return false;
      }
      for (ServerId j = 1; j <= servers_; ++j) {
        if (heed.of.contains(j) != heed_there.of.contains(to(j))) return false;
      }
    }
    return true;
  }

  const Tables& tables_;
  ServerId servers_;
  Renaming renaming_;
  std::vector<std::uint32_t> gain_;          // by gain: its number among those that are the same
  std::vector<std::uint32_t> renamed_gain_;  // the same of what it becomes
};

}  // namespace

std::optional<Renaming> exchanged(const Tables& tables, const Renaming& same, ServerId a) {
  return Exchange(tables, same, a).run();
}

}  // namespace scrutineer::kit

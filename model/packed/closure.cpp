// The closure that a protocol's tables are made of: local states and messages are found by the
// turns of those found before. They are numbered as they are found, and put in order at the end.
#include <algorithm>
#include <map>
#include <numeric>
#include <random>

#include "model/packed/tables.h"

namespace scrutineer::kit {
namespace {

// A build with a seed shows that nobody sees a number: nothing that is printed, counted or written
// may depend on them. (Those of messages are an order, in which deliveries are enumerated.)
#ifdef SCRUTINEER_NUMBER_SEED
constexpr std::uint32_t number_seed = SCRUTINEER_NUMBER_SEED;
#else
constexpr std::uint32_t number_seed = 0;
#endif

}  // namespace

class Tables::Survey {
 public:
  explicit Survey(Tables& tables)
      : tables_(tables),
        protocol_(tables.protocol()),
        inputs_(tables.kinds().first_delivery),
        own_events_(inputs_ + 2 + protocol_.orders()) {
    gains_.emplace(Gain{}, 0);
    const std::size_t shared = protocol_.inputs().size() - inputs_;
    for (Node& one : tables_.nodes_) one.shared.resize(shared);
    tables_.service_turns_.resize(shared);
  }

  void run() {
    for (std::size_t k = 0; k < protocol_.services().size(); ++k) (void)number(services_[k], 0);
    for (ServerId i = 1; i <= protocol_.servers(); ++i) (void)local(i, protocol_.initial(i));
    // Until no node has a local state or a message that it has not taken a turn with.
    for (bool has_grown = true; has_grown;) {
      has_grown = take_service_turns();
      for (ServerId i = 1; i <= protocol_.servers(); ++i) {
        has_grown |= take_turns(i);
        has_grown |= take_shared_turns(i);
      }
    }
    finish();
  }

 private:
  using ServiceRanks = std::array<std::vector<std::uint32_t>, services_max>;
  struct Grown {
    std::vector<std::vector<Effect>> effects;  // by local state: own events, then by `inbox`
    // Messages to this node, as they were found, in each way that they may go.
    std::vector<std::pair<std::uint16_t, std::size_t>> inbox;
    std::vector<std::pair<std::uint16_t, SharedEffects>> posts;  // from it to services
  };

  [[nodiscard]] Node& node(ServerId i) { return tables_.nodes_[at(i)]; }

  bool take_turns(ServerId i) {
    Grown& grown = nodes_[at(i)];
    bool has_grown = false;
    for (std::size_t k = 0; k < node(i).values.size(); ++k) {
      if (grown.effects.size() == k) {
        grown.effects.emplace_back();
        if (const auto lower = tables_.lowered_node(node(i).values[k])) (void)local(i, *lower);
      }
      while (grown.effects[k].size() < own_events_ + grown.inbox.size()) {
        const Event event = event_at(i, grown.effects[k].size());
        const bool is_crash = event.kind == Event::Kind::crash || event.kind == Event::Kind::torn;
        const bool may_be = !is_crash || tables_.bounds().max_crashes > 0;
        const Effect effect = may_be ? effect_of(i, turn(i, k, event)) : Effect{};
        grown.effects[k].push_back(effect);
        has_grown = true;
        if (is_crash || !effect.is_possible() || !protocol_.is_up(node(i).values[k])) continue;
        tables_.may_stop_alone_ |= !protocol_.is_up(node(i).values[effect.next]);
      }
    }
    return has_grown;
  }

  // Inputs in which others take part, with all that these may be, and messages to services.
  bool take_shared_turns(ServerId i) {
    bool has_grown = false;
    for (std::size_t k = inputs_; k < protocol_.inputs().size(); ++k) {
      const InputText& input = protocol_.inputs()[k];
      std::vector<SharedEffects>& all = node(i).shared[k - inputs_];
      Event event;
      event.number = static_cast<unsigned>(k);
      std::size_t ways = input.has_peer ? at(protocol_.servers()) : 1;
      if (input.amounts > 0) ways = static_cast<std::size_t>(input.amounts);
      if (input.is_common) ways = 2 * (at(input.chooses_one ? greatest_signal_ : 0) + 1);
      if (all.size() < ways) all.resize(ways);
      for (std::size_t way = 0; way < ways; ++way) {
        if (input.has_peer) event.peer = static_cast<ServerId>(way) + 1;
        event.amount = input.amounts > 0 ? static_cast<int>(way) : 0;
        if (input.is_common) event.chosen = {way % 2 == 1, static_cast<int>(way / 2), 0};
        has_grown |= complete(i, event, input.is_common ? -1 : input.service, all[way]);
      }
    }
    Grown& grown = nodes_[at(i)];
    for (std::size_t k = 0; k < grown.posts.size(); ++k) {
      Event event;
      event.kind = Event::Kind::delivery;
      event.message = found_[grown.posts[k].first];
      const int service = protocol_.service_of(protocol_.envelope(event.message).type);
      SharedEffects effects = std::move(grown.posts[k].second);  // the list may grow meanwhile
      has_grown |= complete(i, event, service, effects);
      grown.posts[k].second = std::move(effects);
    }
    return has_grown;
  }

  // What an event does to every local state, with every state of the service that it has now.
  bool complete(ServerId i, Event event, int service, SharedEffects& effects) {
    bool has_grown = false;
    const auto states = [&] { return service < 0 ? 1 : states_of(service).size(); };
    for (std::size_t s = 0; s < states(); ++s) {
      if (effects.size() == s) effects.emplace_back();
      while (effects[s].size() < node(i).values.size()) {
        if (service >= 0) event.service = states_of(service)[s];
        const Outcome outcome = turn(i, effects[s].size(), event);
        const Effect effect = effect_of(i, outcome);
        effects[s].push_back({effect, service_after(service, outcome), outcome.is_wanted});
        has_grown = true;
      }
    }
    return has_grown;
  }

  // Of services in inputs of all nodes.
  bool take_service_turns() {
    bool has_grown = false;
    for (std::size_t k = inputs_; k < protocol_.inputs().size(); ++k) {
      const InputText& input = protocol_.inputs()[k];
      if (!input.is_common || input.service < 0) continue;
      Event event;
      event.number = static_cast<unsigned>(k);
      for (int signal = 0; signal <= (input.chooses_one ? greatest_signal_ : 0); ++signal) {
        for (int latest = 0; latest <= static_cast<int>(protocol_.records()); ++latest) {
          event.chosen = {false, signal, latest};
          has_grown |= complete_service(input.service, event);
        }
      }
    }
    return has_grown;
  }

  bool complete_service(int service, Event event) {
    auto& all = tables_.service_turns_[event.number - inputs_];
    const std::size_t place = tables_.service_place(event.chosen);
    if (all.size() <= place) all.resize(place + 1);
    bool has_grown = false;
    for (; all[place].size() < states_of(service).size(); has_grown = true) {
      event.service = states_of(service)[all[place].size()];
      const Outcome outcome = protocol_.turn(no_server, 0, event, nullptr);
      const std::uint32_t after = service_after(service, outcome);
      all[place].push_back({{outcome.is_possible ? 0 : Effect::none, 0}, after, outcome.is_wanted});
    }
    return has_grown;
  }

  [[nodiscard]] Event event_at(ServerId i, std::size_t place) const {
    const auto number = static_cast<unsigned>(place);
    Event event;
    if (number < inputs_) {
      event.number = number;
    } else if (number == inputs_) {
      event.kind = Event::Kind::crash;
    } else if (number == inputs_ + 1) {
      event.kind = Event::Kind::restart;
    } else if (number < own_events_) {
      event.kind = Event::Kind::order;
      event.number = number - inputs_ - 2;
    } else {
      const auto& [message, way] = nodes_[at(i)].inbox[place - own_events_];
      event.kind = (way & Way::torn) == 0 ? Event::Kind::delivery : Event::Kind::torn;
      event.hears = (way & Way::hearing) != 0;
      event.message = found_[message];
    }
    return event;
  }

  Outcome turn(ServerId i, std::size_t local_number, const Event& event) {
    if (++turns_ > protocol_.turns_max()) throw tables_.too_many(found_.size());
    return protocol_.turn(i, node(i).values[local_number], event, nullptr);
  }

  Effect effect_of(ServerId i, const Outcome& outcome) {
    if (!outcome.is_possible) return {};
    Gain gain{{}, {}, outcome.records == 0 ? no_server : i, outcome.records};
    for (const Value message : outcome.sent) gain.sent.push_back(number_of(message));
    for (const Value mark : outcome.marks) gain.marks.push_back(number_of_mark(mark));
    const auto next = static_cast<std::uint32_t>(gains_.size());
    return {local(i, outcome.node), gains_.try_emplace(std::move(gain), next).first->second};
  }

  static std::uint32_t number(Numbered& known, Value value) {
    const auto [place, is_new] =
        known.number.try_emplace(value, static_cast<std::uint32_t>(known.values.size()));
    if (is_new) known.values.push_back(value);
    return place->second;
  }
  std::uint32_t local(ServerId i, Value value) {
    const std::size_t known = node(i).values.size();
    const std::uint32_t place = number(node(i), value);
    if (place == known && protocol_.is_up(value)) {
      greatest_signal_ = std::max(greatest_signal_, protocol_.signal(value));
    }
    return place;
  }
  [[nodiscard]] const std::vector<Value>& states_of(int service) const {
    return services_[static_cast<std::size_t>(service)].values;
  }
  std::uint32_t service_after(int service, const Outcome& outcome) {
    if (service < 0 || !outcome.is_possible) return 0;
    return number(services_[static_cast<std::size_t>(service)], outcome.service);
  }

  std::uint16_t number_of(Value message) {
    const auto number = static_cast<std::uint16_t>(found_.size());
    const auto [place, is_new] = numbers_.try_emplace(message, number);
    if (!is_new) return place->second;
    found_.push_back(message);
    const Envelope envelope = protocol_.envelope(message);
    Grown& receiver = nodes_[at(envelope.to)];
    if (protocol_.service_of(envelope.type) < 0) {
      for (std::size_t way = 0; way < Way::count; ++way) {
        if ((way & ~tables_.ways_in(envelope.type)) == 0) receiver.inbox.emplace_back(number, way);
      }
    } else {
      receiver.posts.emplace_back(number, SharedEffects{});
    }
    if (const auto lower = tables_.lowered_message(message)) (void)number_of(*lower);
    return number;
  }

  std::uint16_t number_of_mark(Value mark) {
    const auto place = std::find(marks_.begin(), marks_.end(), mark);
    if (place == marks_.end()) marks_.push_back(mark);
    return static_cast<std::uint16_t>(std::find(marks_.begin(), marks_.end(), mark) -
                                      marks_.begin());
  }

  // The places of values in their order: of each, how many are below it.
  template <class Number>
  static std::vector<Number> ranks(const std::vector<Value>& values) {
    std::vector<Number> by_value(values.size());
    std::iota(by_value.begin(), by_value.end(), Number{0});
    std::sort(by_value.begin(), by_value.end(),
              [&](Number a, Number b) { return values[a] < values[b]; });
    std::vector<Number> rank(values.size());
    for (std::size_t k = 0; k < by_value.size(); ++k) rank[by_value[k]] = static_cast<Number>(k);
    return rank;
  }
  // Numbers the values in their order, the initial one first; returns the new numbers.
  static std::vector<std::uint32_t> sort(Numbered& known) {
    std::vector<std::uint32_t> rank = ranks<std::uint32_t>(known.values);
    if constexpr (number_seed != 0) shuffle(rank);
    std::vector<Value> values(known.values.size());
    for (std::size_t k = 0; k < rank.size(); ++k) {
      values[rank[k]] = known.values[k];
      known.number[known.values[k]] = rank[k];
    }
    known.values = std::move(values);
    return rank;
  }
  static void shuffle(std::vector<std::uint32_t>& rank) {
    std::vector<std::uint32_t> other(rank.size());
    std::iota(other.begin(), other.end(), 0U);
    std::mt19937 random(number_seed);
    std::shuffle(other.begin() + 1, other.end(), random);
    for (std::uint32_t& number : rank) number = other[number];
  }

  // Gives the final numbers, in the order of values, and puts effects side by side by event.
  void finish() {
    const std::vector<std::uint16_t> number = ranks<std::uint16_t>(found_);
    tables_.messages_.resize(found_.size());
    for (std::size_t k = 0; k < found_.size(); ++k) {
      const Envelope envelope = protocol_.envelope(found_[k]);
      tables_.messages_[number[k]] = {found_[k], envelope, protocol_.service_of(envelope.type)};
    }
    tables_.delivery_.resize(found_.size());
    tables_.posts_.resize(found_.size());
    ServiceRanks service_rank;
    for (std::size_t k = 0; k < protocol_.services().size(); ++k) {
      service_rank[k] = sort(services_[k]);
    }
    for (ServerId i = 1; i <= protocol_.servers(); ++i) {
      const Grown& grown = nodes_[at(i)];
      for (std::size_t k = 0; k < grown.inbox.size(); ++k) {
        const auto& [message, way] = grown.inbox[k];
        tables_.delivery_[number[message]].at(way) = own_events_ + k;
      }
      const std::vector<std::uint32_t> rank = sort(node(i));
      const std::size_t locals = rank.size();
      node(i).effects.resize((own_events_ + grown.inbox.size()) * locals);
      for (std::size_t k = 0; k < locals; ++k) {
        for (std::size_t event = 0; event < grown.effects[k].size(); ++event) {
          node(i).effects[event * locals + rank[k]] = renumbered(grown.effects[k][event], rank);
        }
      }
      finish_shared(i, rank, service_rank, number);
    }
    finish_services(service_rank);
    const std::vector<std::uint16_t> mark_number = ranks<std::uint16_t>(marks_);
    tables_.marks_ = marks_;
    std::sort(tables_.marks_.begin(), tables_.marks_.end());
    tables_.gains_.resize(gains_.size());
    for (const auto& [gain, place] : gains_) {
      Gain& renumbered = tables_.gains_[place] = gain;
      for (std::uint16_t& message : renumbered.sent) message = number[message];
      for (std::uint16_t& mark : renumbered.marks) mark = mark_number[mark];
    }
  }

  template <class AnyEffect>
  static AnyEffect renumbered(AnyEffect effect, const std::vector<std::uint32_t>& rank) {
    if (effect.is_possible()) effect.next = rank[effect.next];
    return effect;
  }

  void finish_shared(ServerId i, const std::vector<std::uint32_t>& rank,
                     const ServiceRanks& service_rank, const std::vector<std::uint16_t>& number) {
    const auto in_order = [&](const SharedEffects& found, int service) {
      SharedEffects all(found.size());
      for (std::size_t s = 0; s < found.size(); ++s) {
        const auto* const of_service =
            service < 0 ? nullptr : &service_rank[static_cast<std::size_t>(service)];
        std::vector<SharedEffect>& effects = all[of_service == nullptr ? s : (*of_service)[s]];
        effects.resize(rank.size());
        for (std::size_t k = 0; k < rank.size(); ++k) {
          SharedEffect& effect = effects[rank[k]] = renumbered(found[s][k], rank);
          if (of_service != nullptr) effect.service = (*of_service)[effect.service];
        }
      }
      return all;
    };
    for (std::size_t k = 0; k < node(i).shared.size(); ++k) {
      const InputText& input = protocol_.inputs()[inputs_ + k];
      for (SharedEffects& effects : node(i).shared[k]) {
        effects = in_order(effects, input.is_common ? -1 : input.service);
      }
    }
    for (const auto& [message, effects] : nodes_[at(i)].posts) {
      const std::uint16_t place = number[message];
      tables_.posts_[place] = in_order(effects, tables_.messages_[place].service);
    }
  }

  void finish_services(const ServiceRanks& service_rank) {
    for (std::size_t k = 0; k < tables_.service_turns_.size(); ++k) {
      const int service = protocol_.inputs()[inputs_ + k].service;
      for (std::vector<SharedEffect>& effects : tables_.service_turns_[k]) {
        const std::vector<std::uint32_t>& rank = service_rank[static_cast<std::size_t>(service)];
        const std::vector<SharedEffect> found = effects;
        for (std::size_t s = 0; s < found.size(); ++s) {
          effects[rank[s]] = found[s];
          effects[rank[s]].service = rank[found[s].service];
        }
      }
    }
  }

  Tables& tables_;
  const Protocol& protocol_;
  unsigned inputs_;  // before the first that is not a node's alone
  std::size_t own_events_;
  int greatest_signal_ = 0;
  std::array<Grown, servers_max + 1> nodes_;
  std::array<Numbered, services_max>& services_ = tables_.services_;
  std::vector<Value> found_;  // messages
  std::vector<Value> marks_;
  std::unordered_map<Value, std::uint16_t> numbers_;
  std::map<Gain, std::uint32_t> gains_;
  std::size_t turns_ = 0;
};

Tables::Tables(Machine machine) : machine_(std::move(machine)), cut_code_(bounds()) {
  Survey(*this).run();
  lay_out();
}

}  // namespace scrutineer::kit

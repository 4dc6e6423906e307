// Raft as the kit knows it: its election alone, with what stands around it, or with all its parts.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <tuple>

#include "model/kit/fields.h"
#include "model/kit/protocol.h"
#include "model/raft/mitigations/environment.h"
#include "model/raft/mitigations/surrounded.h"
#include "model/raft/settings.h"
#include "model/raft/state.h"

namespace scrutineer::raft {

/// Whether anything stands around the election: the settings let it act, or a property reads it.
[[nodiscard]] bool is_surrounded(const Settings& settings, const mitigations::History& history);

/// The election alone, or with what stands around it. `history`: the variables of it that are kept.
/// States have the same form whichever guards are off.
[[nodiscard]] std::shared_ptr<const kit::Protocol> protocol_of(
    const Settings& settings, const mitigations::History& history = {});
/// All of Raft, with the parts that the settings switch on.
[[nodiscard]] std::shared_ptr<const kit::Protocol> full_protocol_of(const Settings& settings);

// -------------------------------------------------------------------------------------------------
// The kit's values as the structs that they stand for, whether or not something stands around the
// election.

/// Immutable; any thread.
class Codec {
 public:
  /// `extent`: that of the protocol (`protocols.h`).
  explicit Codec(const kit::Extent& extent) : extent_(extent), decided_(extent) {
    if (is_surrounded()) {
      around_.emplace(extent);
    } else {
      alone_.emplace(extent);
    }
  }

  [[nodiscard]] const kit::Extent& extent() const { return extent_; }
  [[nodiscard]] bool is_surrounded() const { return (extent_.parts & part::surrounded) != 0; }

  [[nodiscard]] mitigations::Member member(kit::Value node) const {
    return around_ ? around_->members.unpack(node)
                   : mitigations::Member{alone_->servers.unpack(node), {}, {}, 0};
  }
  /// REQUIRES: no write.
  [[nodiscard]] Message message(kit::Value message) const {
    return around_ ? mitigations::message_in(around_->mails.unpack(message))
                   : alone_->messages.unpack(message);
  }
  /// A write on its way to the store; nothing for any other message.
  [[nodiscard]] std::optional<mitigations::Write> write(kit::Value message) const {
    if (!around_) return std::nullopt;
    const mitigations::Mail mail = around_->mails.unpack(message);
    if (mail.type != mitigations::MailType::write) return std::nullopt;
    return mitigations::Write{mail.n, mail.from, mail.token};
  }
  [[nodiscard]] Decided decided(kit::Value mark) const { return decided_.unpack(mark); }
  /// The state of the service of this type. REQUIRES: is_surrounded().
  template <class Service>
  [[nodiscard]] Service service(kit::Value state) const {
    return std::get<kit::Packing<Service>>(around_->services).unpack(state);
  }
  /// The members of a node, as the protocol has them.
  [[nodiscard]] std::span<const kit::FieldPlace> node_fields() const {
    return around_ ? around_->members.places() : alone_->servers.places();
  }

 private:
  struct Alone {
    explicit Alone(const kit::Extent& extent) : servers(extent), messages(extent) {}
    kit::Packing<Server> servers;
    kit::Packing<Message> messages;
  };
  struct Around {
    explicit Around(const kit::Extent& extent)
        : members(extent),
          mails(extent),
          services(kit::Packing<mitigations::Lock>(extent),
                   kit::Packing<mitigations::Store>(extent),
                   kit::Packing<mitigations::Operator>(extent)) {}
    kit::Packing<mitigations::Member> members;
    kit::Packing<mitigations::Mail> mails;
    std::tuple<kit::Packing<mitigations::Lock>, kit::Packing<mitigations::Store>,
               kit::Packing<mitigations::Operator>>
        services;
  };

  kit::Extent extent_;
  kit::Packing<Decided> decided_;
  std::optional<Alone> alone_;
  std::optional<Around> around_;
};

}  // namespace scrutineer::raft

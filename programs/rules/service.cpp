#include "programs/rules/service.h"

#include <fmt/format.h>

#include "programs/rules/view_fields.h"

namespace scrutineer::node {

Service::Service(std::string_view name, const Transition& first,
                 const std::set<std::string>& members)
    : members_(members.begin(), members.end()) {
  for (const std::string& member : members_) {
    const std::string& called = names_.emplace_back(field_name(member, fields_));
    fields_.emplace_back(field_of(called, kit::FieldKind::datum, {})).made =
        first.answer->shown(member);
  }
  fields_.emplace_back(field_of("state", kit::FieldKind::datum, {})).made = first.local;
  fields_.back().is_hidden = true;
  kit::lay_out(fields_);
  text_ = {name, fields_};
}

kit::Value Service::value_after(const Transition& transition) const {
  kit::ValueEditor value;
  for (std::size_t k = 0; k < members_.size(); ++k) {
    value.set(fields_[k], transition.answer->shown(members_[k]));
  }
  return value.set(fields_.back(), transition.local).value();
}

std::string fault_of_exchange(const Transition& transition, const Environment& environment) {
  const Answer& answer = *transition.answer;
  const Request& request = transition.request;
  if (request.kind == Request::Kind::tick && !answer.sent.empty()) {
    return "a tick sends nothing; accepted: an input in due, whose step then sends";
  }
  // Scrutineer writes the answers of a store that it plays.
  if (transition.server != no_server || !environment.hosted.empty()) return "";
  if (!answer.leaves_it_up()) {
    return "a service never fails; accepted: a reply that tells of the error";
  }
  if (!answer.inputs.empty() || answer.choices != kit::ByStepVariant<std::size_t>()) {
    return "a service has no inputs or choices";
  }
  if (request.kind != Request::Kind::deliver) {
    return answer.sent.empty() ? "" : "a service sends only replies";
  }
  if (answer.sent.size() == 1 && answer.sent[0].to == request.server) return "";
  return fmt::format("a call needs its reply; accepted: exactly one message, to {}",
                     request.party());
}

}  // namespace scrutineer::node

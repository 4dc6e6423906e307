// Writes and reads a `Request` of `wire.h`.
#include <array>

#include <fmt/ranges.h>

#include "model/kit/fields.h"
#include "programs/wire/reading.h"

namespace scrutineer::node {

using nlohmann::json;

constexpr std::array caller_names = {"waits", "cancels", "gone", "lets_stall", "served"};

std::string Request::party() const {
  return service == 0 ? fmt::format("n{}", server)
                      : json::parse(kit::datum_of(service).json).get<std::string>();
}

std::string Request::line(bool is_replay, std::string_view text) const {
  if (text.empty()) text = kit::datum_of(what).json;
  std::string end = is_replay ? R"(,"replay":true})" : "}";
  if (choice > 0) {
    end.insert(
        0, step_variant == kit::StepVariant::delay
               ? fmt::format(R"(,"choice":{})", choice)
               : fmt::format(R"(,"fail":"{}","at":{})", kit::operation_of(step_variant), choice));
  }
  if (taken != 0) end.insert(0, fmt::format(R"(,"taken":[{}])", fmt::join(taken_numbers(), ",")));
  if (caller != Caller::waits)
    end.insert(0, fmt::format(R"(,"caller":"{}")", caller_names[static_cast<std::size_t>(caller)]));
  if (age != 0) end.insert(0, fmt::format(R"(,"age":{})", age));
  if (kind == Kind::tick) return R"({"type":"tick")" + end;
  if (kind == Kind::client) return std::string(text.substr(0, text.rfind('}'))) + end;
  if (kind == Kind::input) return fmt::format(R"({{"type":"input","name":{}{})", text, end);
  std::string who = service == 0 ? fmt::format(R"("n{}")", server) : kit::datum_of(service).json;
  if (call != 0) who += R"(,"call":)" + kit::datum_of(call).json;
  return kind == Kind::start
             ? fmt::format(R"({{"type":"start","node":{},"disk":{}{})", who, text, end)
             : fmt::format(R"({{"type":"deliver","src":{},"body":{}{})", who, text, end);
}

std::vector<std::size_t> Request::taken_numbers() const {
  std::vector<std::size_t> numbers;
  for (std::size_t k = 0; k < tokens_max; ++k) {
    if ((taken >> k & 1U) != 0) numbers.push_back(k);
  }
  return numbers;
}

Request Request::of(const json& all) {
  if (all.at("type") == "tick") return {Kind::tick};
  Request request{.kind = Kind::input, .choice = all.value("choice", std::size_t{0})};
  for (const kit::StepVariant one : kit::step_variants) {
    if (member_of(all, "fail") != kit::operation_of(one)) continue;
    request.step_variant = one;
    request.choice = all.at("at");
  }
  for (const std::size_t number : member_of(all, "taken")) {
    request.taken |= static_cast<std::uint8_t>(1U << number % tokens_max);
  }
  if (all.at("type") == "input") {
    request.what = number_of_json(all.at("name"));
    return request;
  }
  if (all.at("type") == "put" || all.at("type") == "get") {
    json own = {{"type", all["type"]}, {"client", all.at("client").get<std::size_t>()}};
    if (all["type"] == "put") own["value"] = all.at("value").get<std::string>();
    std::tie(request.kind, request.what) = std::pair(Kind::client, number_of_json(own));
    return request;
  }
  const bool is_start = all.at("type") == "start";
  const json& who = all.at(is_start ? "node" : "src");
  request.kind = is_start ? Kind::start : Kind::deliver;
  request.server = server_named(who.get<std::string>());
  request.what = number_of_json(all.at(is_start ? "disk" : "body"));
  request.service = request.server == no_server ? number_of_json(who) : 0;
  request.call = number_of_json(member_of(all, "call"));
  request.age = all.value("age", 0);
  for (const Caller one :
       {Caller::cancels, Caller::is_gone, Caller::lets_stall, Caller::was_served}) {
    if (member_of(all, "caller") == caller_names[static_cast<std::size_t>(one)])
      request.caller = one;
  }
  return request;
}

}  // namespace scrutineer::node

#include "programs/stores/http.h"

#include <charconv>

#include <fmt/format.h>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "model/kit/condition.h"
#include "model/user_text.h"
#include "programs/wire/wire.h"

namespace scrutineer::stores::http {

namespace beast = boost::beast::http;

namespace {

std::string unescaped(std::string_view text, char plus) {
  std::string plain;
  for (std::size_t at = 0; at < text.size(); ++at) {
    unsigned char byte = 0;
    const bool is_escape =
        text[at] == '%' && at + 2 < text.size() &&
        std::from_chars(&text[at + 1], text.data() + at + 3, byte, 16).ptr == text.data() + at + 3;
    if (is_escape) {
      plain += static_cast<char>(byte);
      at += 2;
    } else {
      plain += text[at] == '+' ? plus : text[at];
    }
  }
  return plain;
}

// Returns what comes before the mark, and leaves what follows it.
std::string_view take_until(std::string_view& text, char mark) {
  const std::string_view first = text.substr(0, text.find(mark));
  text.remove_prefix(std::min(text.size(), first.size() + 1));
  return first;
}

std::string head(int status, std::string_view content_type, std::string_view headers) {
  const auto reason = beast::obsolete_reason(beast::int_to_status(static_cast<unsigned>(status)));
  return fmt::format("HTTP/1.1 {} {}\r\nContent-Type: {}\r\n{}", status, std::string(reason),
                     content_type, headers);
}

}  // namespace

std::string Request::parameter(std::string_view name) const {
  const auto found = query.find(name);
  return found == query.end() ? "" : found->second;
}

std::string Request::header(std::string_view name) const {
  const auto found = headers.find(name);
  return found == headers.end() ? "" : found->second;
}

Request::Pairs parameters_of(std::string_view text) {
  Request::Pairs pairs;
  while (!text.empty()) {
    std::string_view pair = take_until(text, '&');
    const std::string name = unescaped(take_until(pair, '='), ' ');
    pairs.emplace(name, unescaped(pair, ' '));
  }
  return pairs;
}

std::optional<Request> request_in(std::string_view written) {
  beast::request_parser<beast::string_body> parser;
  parser.header_limit(1U << 20U);
  parser.body_limit(1U << 30U);
  Request request;
  // Beast waits for an empty line before it looks at anything, and other protocols never send one.
  bool is_foreign = !written.empty() && (written[0] < 'A' || written[0] > 'Z');
  while (!is_foreign && !parser.is_done()) {
    if (request.size == written.size()) return std::nullopt;
    boost::system::error_code error;
    request.size += parser.put(
        boost::asio::const_buffer(&written[request.size], written.size() - request.size), error);
    if (error == beast::error::need_more) return std::nullopt;
    is_foreign = error.failed();
  }
  if (is_foreign) {
    throw kit::Refusal(fmt::format("the program sends \"{}\" to the store; accepted: HTTP/1.1",
                                   printable(written.substr(0, 24))));
  }
  auto& message = parser.get();
  std::string_view target(message.target().data(), message.target().size());
  request.method = std::string(message.method_string());
  request.path = unescaped(take_until(target, '?'), '+');
  request.query = parameters_of(target);
  for (const auto& field : message)
    request.headers.emplace(boost::to_lower_copy(std::string(field.name_string())), field.value());
  request.keeps_alive = message.keep_alive();
  request.body = std::move(message.body());
  return request;
}

std::optional<Frame> frame_of(std::string_view written) {
  const std::optional<Request> request = request_in(written);
  return request ? std::optional(Frame{request->size}) : std::nullopt;
}

std::string response(int status, std::string_view content_type, std::string_view body,
                     std::string_view headers) {
  return fmt::format("{}Content-Length: {}\r\n\r\n{}", head(status, content_type, headers),
                     body.size(), body);
}

std::string line_of(const nlohmann::json& body) { return node::text_of_json(body) + '\n'; }

std::string stream_head(int status, std::string_view content_type, std::string_view headers) {
  return head(status, content_type, headers) + "Transfer-Encoding: chunked\r\n\r\n";
}

std::string chunk(std::string_view bytes) {
  return fmt::format("{:x}\r\n{}\r\n", bytes.size(), bytes);
}

}  // namespace scrutineer::stores::http

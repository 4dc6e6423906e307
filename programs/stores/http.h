// The server's side of HTTP/1.1, for the stores that speak it. All of it works on strings.
#pragma once

#include <map>

#include "programs/stores/store.h"

namespace scrutineer::stores::http {

struct Request {
  using Pairs = std::map<std::string, std::string, std::less<>>;

  std::size_t size = 0;  // The request has taken this many bytes.
  std::string method = {};
  std::string path = {};  // The path and the parameters are decoded.
  Pairs query = {};
  Pairs headers = {};  // The names are in lower case.
  std::string body = {};
  bool keeps_alive = true;

  /// These return "" for what the request lacks.
  [[nodiscard]] std::string parameter(std::string_view name) const;
  [[nodiscard]] std::string header(std::string_view name) const;
};

/// Returns the first request, or nothing until it is complete. Throws kit::Refusal if the bytes are
/// not HTTP/1.
[[nodiscard]] std::optional<Request> request_in(std::string_view written);
[[nodiscard]] std::optional<Frame> frame_of(std::string_view written);

/// Decodes "a=1&b=x%20y", which is a query or the body of a form.
[[nodiscard]] Request::Pairs parameters_of(std::string_view text);

/// Each line of `headers` ends with "\r\n".
[[nodiscard]] std::string response(int status, std::string_view content_type, std::string_view body,
                                   std::string_view headers = {});
/// Returns the text of a body, or of one message of a stream.
[[nodiscard]] std::string line_of(const nlohmann::json& body);
/// Begins a response whose body follows in chunks.
[[nodiscard]] std::string stream_head(int status, std::string_view content_type,
                                      std::string_view headers = {});
/// The empty chunk ends the response.
[[nodiscard]] std::string chunk(std::string_view bytes);

}  // namespace scrutineer::stores::http

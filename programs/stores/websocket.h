// The server's side of a WebSocket (RFC 6455) on which only the server has something to say.
#pragma once

#include "programs/stores/http.h"

namespace scrutineer::stores::websocket {

enum class Opcode : std::uint8_t { text = 1, binary = 2, close = 8, ping = 9, pong = 10 };

[[nodiscard]] bool is_asked_for(const http::Request& request);
/// Returns the response that accepts the request.
[[nodiscard]] std::string handshake(const http::Request& request);
[[nodiscard]] std::string frame(Opcode opcode, std::string_view payload);
/// Returns the frame that ends the connection normally.
[[nodiscard]] std::string last_frame();

/// Tells a client's frame from a request of HTTP, which begins with a letter.
[[nodiscard]] bool begins_with_frame(std::string_view written);
/// All three REQUIRE `begins_with_frame`. The last two need a whole frame.
[[nodiscard]] std::optional<Frame> frame_of(std::string_view written);
[[nodiscard]] std::string label_of(std::string_view frame);
/// Only a ping and a close get a reply.
[[nodiscard]] std::optional<Output> reply_to(const Call& call);

}  // namespace scrutineer::stores::websocket

#include "programs/stores/websocket.h"

#include <fmt/format.h>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/beast/websocket/detail/hybi13.hpp>

#include "model/kit/condition.h"

namespace scrutineer::stores::websocket {
namespace {

constexpr unsigned top_bit = 0x80;  // It marks a final frame in byte 0, and a masked one in byte 1.
constexpr std::size_t short_payload_max = 125, mask_size = 4, client_head_size = 2 + mask_size;

unsigned byte_at(std::string_view bytes, std::size_t k) {
  return static_cast<unsigned char>(bytes.at(k));
}

Opcode opcode_of(std::string_view frame) { return static_cast<Opcode>(byte_at(frame, 0) & 0xfU); }

}  // namespace

bool is_asked_for(const http::Request& request) {
  return boost::iequals(request.header("upgrade"), "websocket");
}

std::string handshake(const http::Request& request) {
  boost::beast::websocket::detail::sec_ws_accept_type accept;
  boost::beast::websocket::detail::make_sec_ws_accept(accept, request.header("sec-websocket-key"));
  return fmt::format(
      "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
      "Sec-WebSocket-Accept: {}\r\n\r\n",
      std::string_view(accept.data(), accept.size()));
}

std::string frame(Opcode opcode, std::string_view payload) {
  const std::size_t size = payload.size();
  unsigned digits = size <= short_payload_max ? 0 : size <= UINT16_MAX ? 2 : 8;
  std::string bytes = {static_cast<char>(top_bit | static_cast<unsigned>(opcode)),
                       static_cast<char>(digits == 0 ? size : short_payload_max + 1 + digits / 8)};
  while (digits-- > 0) bytes += static_cast<char>(size >> (8 * digits));
  return bytes += payload;
}

std::string last_frame() { return frame(Opcode::close, "\x03\xe8"); }  // The status is 1000.

bool begins_with_frame(std::string_view written) {
  return !written.empty() && (byte_at(written, 0) & 0xf0U) == top_bit;
}

std::optional<Frame> frame_of(std::string_view written) {
  if (written.size() < client_head_size) return std::nullopt;
  const std::size_t size = byte_at(written, 1) & ~top_bit;
  if (size > short_payload_max) {
    throw kit::Refusal(
        "the program sends a message to the store over a WebSocket; accepted: ping, pong and "
        "close");
  }
  if (written.size() < client_head_size + size) return std::nullopt;
  const Opcode opcode = opcode_of(written);
  return Frame{client_head_size + size, false, opcode == Opcode::ping || opcode == Opcode::close};
}

std::string label_of(std::string_view frame) {
  return opcode_of(frame) == Opcode::close ? "the end of a WebSocket" : "a ping of a WebSocket";
}

std::optional<Output> reply_to(const Call& call) {
  if (opcode_of(call.bytes) == Opcode::close)
    return Output{call.connection, last_frame(), "the WebSocket ends", true};
  if (opcode_of(call.bytes) != Opcode::ping) return std::nullopt;
  std::string payload(call.bytes.substr(client_head_size));
  for (std::size_t k = 0; k < payload.size(); ++k)
    payload[k] = static_cast<char>(byte_at(payload, k) ^ byte_at(call.bytes, 2 + k % mask_size));
  return Output{call.connection, frame(Opcode::pong, payload), "a pong"};
}

}  // namespace scrutineer::stores::websocket

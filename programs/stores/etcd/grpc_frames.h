// Our own framing of gRPC, which spares each runtime HTTP/2.
//
// The client numbers its streams from 1, and a unary call is a stream of one message. Messages are
// in protobuf. These are the kinds of frame:
//
//   hello, ping     the store echoes it. The stream is 0, and `hello` begins a connection
//   open, message   the client's first message of a stream, and a further one. TEXT is the method,
//                   as in "/etcdserverpb.KV/Range", and then " hasleader" if the call needs one
//   close, cancel   the client sends no more messages, or abandons the stream
//   message         from the store: a response
//   status          the store ends the stream. TEXT is gRPC's code, a space and the error
#pragma once

#include <fmt/format.h>
#include <re2/re2.h>

#include "model/kit/condition.h"

namespace scrutineer::stores::etcd {

/// A frame is the line "gRPC KIND STREAM SIZE TEXT", and then a message of that size.
struct GrpcFrame {
  std::string kind;
  int stream = 0;
  std::string text = {};
  std::string message = {};
  std::size_t size = 0;  // A frame that was read has taken this many bytes.

  /// No method of HTTP begins with a small letter.
  [[nodiscard]] static bool begins(std::string_view written) { return written.starts_with('g'); }

  /// Returns nothing until the first frame is complete.
  [[nodiscard]] static std::optional<GrpcFrame> in(std::string_view written) {
    static const RE2 head(R"(gRPC (\w+) (\d+) (\d+) (.*))");
    const std::size_t end = written.find('\n');
    if (end == std::string_view::npos) return {};
    GrpcFrame frame;
    unsigned length = 0;
    if (!RE2::FullMatch(std::string(written.substr(0, end)), head, &frame.kind, &frame.stream,
                        &length, &frame.text))
      throw kit::Refusal("etcd cannot read what a client has written; accepted: HTTP/1 and gRPC");
    if (frame.size = end + 1 + length; written.size() < frame.size) return {};
    frame.message = written.substr(end + 1, length);
    return frame;
  }

  [[nodiscard]] std::string bytes() const {
    return fmt::format("gRPC {} {} {} {}\n{}", kind, stream, message.size(), text, message);
  }
};

}  // namespace scrutineer::stores::etcd

#include "programs/stores/first_bytes.h"

#include <utility>

#include <re2/re2.h>

namespace scrutineer::stores {

std::string_view store_addressed_by(std::string_view first_bytes) {
  constexpr std::pair<std::string_view, const char*> openings[] = {
      {"kubernetes", R"([A-Z]+ /apis?[/ ?])"},
      {"etcd", R"([A-Z]+ /(v2/(keys|machines|members)|v3(alpha|beta)?/)|gRPC hello)"},
      // A client that is written by hand may send a command as a plain line.
      {"redis", R"(\*\d+\r\n\$|(?i:PING|HELLO|SETNX|EVAL|SET \S+ \S+ .*(NX|EX|PX))\s)"},
      // After its length, a first connect has version 0, no zxid, a timeout and no session.
      {"zookeeper", R"(\x00{3}[\x1c-\x2d]\x00{12}....\x00{8})"},
      // After its length, the message has version 3, or asks for TLS or GSSAPI.
      {"postgres", R"(\x00\x00..(\x00\x03\x00|\x04\xd2\x16[\x2f\x30]))"}};
  RE2::Options options(RE2::Latin1);
  options.set_dot_nl(true);
  for (const auto& [store, opening] : openings) {
    re2::StringPiece bytes(first_bytes.data(), first_bytes.size());
    if (RE2::Consume(&bytes, RE2(opening, options))) return store;
  }
  return {};
}

}  // namespace scrutineer::stores

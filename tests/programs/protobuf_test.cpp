#include "programs/stores/protobuf.h"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include "model/kit/condition.h"

namespace scrutineer::test::of_protobuf {

using nlohmann::json;
using namespace std::string_view_literals;

const stores::protobuf::Schema schema(R"(
  Outer { 1 number int  2 name string  3 inner Inner  4 kinds []A|B  5 labels map[]string }
  Inner { 1 on bool  2 data bytes })");

TEST_CASE("protobuf: each type has the bytes of the format, and unknown fields survive") {
  const auto bytes =
      "\x08\x96\x01\x12\x02hi\x1a\x07\x08\x00\x12\x01\xff\x48\x07\x20\x01\x20\x00"
      "\x2a\x06\x0a\x01k\x12\x01v"sv;
  const json object = json::parse(R"j({"number":150,"name":"hi","kinds":["B","A"],
      "inner":{"on":false,"data":"/w==","(protobuf)":"SAc="},"labels":{"k":"v"}})j");
  CHECK(schema.decode("Outer", bytes) == object);
  CHECK(schema.encode("Outer", object) == bytes);
  CHECK(schema.decode("Outer", "\x22\x02\x01\x00"sv)["kinds"] == object["kinds"]);
  CHECK(schema.decode("Outer", schema.encode("Outer", {{"number", -1}}))["number"] == -1);
  CHECK_THROWS_AS((void)schema.decode("Outer", "\x12\x05hi"), kit::Refusal);
}

}  // namespace scrutineer::test::of_protobuf

#include "programs/stores/first_bytes.h"

#include <doctest/doctest.h>

namespace scrutineer::test::of_first_bytes {

using stores::store_addressed_by;
using namespace std::string_view_literals;

TEST_CASE("the first bytes of a client tell its store") {
  CHECK(store_addressed_by("*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n") == "redis");
  CHECK(store_addressed_by("SET job n1 NX PX 4000\r\n") == "redis");
  CHECK(store_addressed_by("\0\0\0\x0a\0\3\0\0user\0app"sv) == "postgres");
  CHECK(store_addressed_by("\0\0\0\x08\x04\xd2\x16\x2f"sv) == "postgres");
  CHECK(store_addressed_by("GET /apis/coordination.k8s.io/v1 HTTP/1.1\r\n") == "kubernetes");
  CHECK(store_addressed_by("PUT /v2/keys/job HTTP/1.1\r\n") == "etcd");
  CHECK(store_addressed_by("POST /v3/lease/grant HTTP/1.1\r\n") == "etcd");
  CHECK(store_addressed_by("gRPC hello 0 0 \n") == "etcd");
  CHECK(store_addressed_by("\0\0\0\x2d\0\0\0\0\0\0\0\0\0\0\0\0\0\0\x27\x10\0\0\0\0\0\0\0\0"sv) ==
        "zookeeper");
}

TEST_CASE("the clients of Consul and memcached have no store") {
  for (const std::string_view bytes : {""sv, "PUT /v1/session/create HTTP/1.1\r\n"sv,
                                       "GET /apiary HTTP/1.1\r\n"sv, "set job 0 4 2\r\nn1\r\n"sv})
    CHECK(store_addressed_by(bytes).empty());
}

}  // namespace scrutineer::test::of_first_bytes

#include "programs/stores/zookeeper/requests.h"

#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include "model/user_text.h"

namespace scrutineer::stores::zookeeper {
namespace {

struct Form {
  std::string_view name;
  std::string_view fields;  // Each letter is a case of `read_fields`.
};

const Form& form_of(Op op) {
  static const std::map<Op, Form> forms = {{Op::close_session, {"closeSession", ""}},
                                           {Op::create, {"create", "pdam"}},
                                           {Op::create2, {"create", "pdam"}},
                                           {Op::create_container, {"create", "pdam"}},
                                           {Op::remove, {"delete", "pv"}},
                                           {Op::exists, {"exists", "pw"}},
                                           {Op::get_data, {"getData", "pw"}},
                                           {Op::set_data, {"setData", "pdv"}},
                                           {Op::get_acl, {"getACL", "p"}},
                                           {Op::set_acl, {"setACL", "pav"}},
                                           {Op::get_children, {"getChildren", "pw"}},
                                           {Op::get_children2, {"getChildren", "pw"}},
                                           {Op::sync, {"sync", "p"}},
                                           {Op::ping, {"ping", ""}},
                                           {Op::check, {"check", "pv"}},
                                           {Op::multi, {"multi", ""}},
                                           {Op::check_watches, {"checkWatches", "pm"}},
                                           {Op::remove_watches, {"removeWatches", "pm"}},
                                           {Op::auth, {"auth", ""}},
                                           {Op::set_watches, {"setWatches", "z012"}},
                                           {Op::set_watches2, {"setWatches", "z01234"}},
                                           {Op::get_ephemerals, {"getEphemerals", "p"}},
                                           {Op::count_descendants, {"getAllChildrenNumber", "p"}},
                                           {Op::add_watch, {"addWatch", "pm"}}};
  static const std::map<int, std::string_view> others = {{16, "reconfig"},
                                                         {21, "a node with a TTL"},
                                                         {22, "a multi that reads"},
                                                         {102, "SASL"},
                                                         {107, "whoAmI"}};
  if (const auto found = forms.find(op); found != forms.end()) return found->second;
  const auto other = others.find(static_cast<int>(op));
  throw kit::Refusal(fmt::format(
      "Scrutineer's ZooKeeper does not play {} (opcode {}); leave that call out of the program",
      other == others.end() ? "this request" : other->second, static_cast<int>(op)));
}

std::string acl_in(Reader& in) {
  const std::string_view all = in.rest;
  const std::int32_t count = in.int32();
  for (std::int32_t k = 0; k < count; ++k) in.int32(), in.text(), in.text();
  return count > 0 ? std::string(all.substr(0, all.size() - in.rest.size())) : "";
}

void read_fields(Reader& in, Request& request) {
  for (const char field : form_of(request.op).fields) {
    switch (field) {
      case 'p': request.path = in.text(); break;
      case 'd': request.data = in.buffer(); break;
      case 'a': request.acl = acl_in(in); break;
      case 'm': request.mode = in.int32(); break;
      case 'v': request.version = in.int32(); break;
      case 'w': request.watches = in.flag(); break;
      case 'z': request.seen_zxid = in.int64(); break;
      default: request.old_watches.at(static_cast<std::size_t>(field - '0')) = in.texts();
    }
  }
}

// A connect begins with the protocol's version, 0. Where other requests have their opcode, it has
// the upper half of a zxid, which is 0 too for all zxids of this store.
Op op_in(std::string_view frame) { return Op{Reader(frame.substr(8)).int32()}; }

}  // namespace

std::optional<Frame> first_frame_in(std::string_view written) {
  constexpr std::int32_t size_min = 8, size_max = 0xfffff;  // The latter is jute.maxbuffer.
  if (written.size() < 4) return std::nullopt;
  const std::int32_t size = Reader(written).int32();
  if (size < size_min || size > size_max) {
    throw kit::Refusal(fmt::format(
        "the store is ZooKeeper, but this request begins with \"{}\"; accepted: its clients' "
        "protocol with requests under 1 MB, without TLS and four-letter words",
        printable(written.substr(0, 4))));
  }
  const std::size_t whole = 4 + static_cast<std::size_t>(size);
  if (written.size() < whole) return std::nullopt;
  const Op op = op_in(written);
  return Frame{whole, op == Op::connect || op == Op::auth || op == Op::set_watches ||
                          op == Op::set_watches2};
}

Request request_in(std::string_view frame) {
  Reader in(frame.substr(4));
  Request request{op_in(frame), in.int32()};
  if (request.op == Op::connect) {
    request.seen_zxid = in.int64();
    request.timeout = std::chrono::milliseconds(in.int32());
    request.session = in.int64();
    request.data = in.buffer();
    request.has_read_only_flag = !in.rest.empty();
    return request;
  }
  in.int32();
  read_fields(in, request);
  while (request.op == Op::multi) {
    Request part{Op{in.int32()}};
    if (const bool is_end = in.flag(); in.int32(), is_end) break;
    read_fields(in, part);
    if (!part.is_part())
      throw kit::Refusal(fmt::format("a multi of ZooKeeper cannot have {}", label_of(part)));
    request.parts.push_back(std::move(part));
  }
  return request;
}

std::string label_of(const Request& request) {
  if (request.op == Op::connect && request.session != 0) return "connect (its old session)";
  if (request.op == Op::connect)
    return fmt::format("connect (a new session of {} ms)", request.timeout.count());
  std::string label(form_of(request.op).name);
  if (!request.path.empty()) label += " " + label_of_path(request.path);
  std::vector<std::string> details;
  if (request.op == Op::create_container) details.emplace_back("container");
  if (request.creates() && request.is_ephemeral()) details.emplace_back("ephemeral");
  if (request.creates() && request.is_sequential()) details.emplace_back("sequential");
  if (request.op == Op::add_watch && request.mode == 1) details.emplace_back("recursive");
  if (request.version != -1) details.push_back(fmt::format("version {}", request.version));
  if (request.watches) details.emplace_back("watch");
  for (const Request& part : request.parts) details.push_back(label_of(part));
  return details.empty() ? label : fmt::format("{} ({})", label, fmt::join(details, ", "));
}

std::string label_of(Error error) {
  switch (error) {
    case Error::none: return "OK";
    case Error::not_tried: return "RuntimeInconsistency";
    case Error::unimplemented: return "Unimplemented";
    case Error::bad_arguments: return "BadArguments";
    case Error::no_node: return "NoNode";
    case Error::bad_version: return "BadVersion";
    case Error::ephemeral_parent: return "NoChildrenForEphemerals";
    case Error::node_exists: return "NodeExists";
    case Error::not_empty: return "NotEmpty";
    case Error::invalid_acl: return "InvalidACL";
    case Error::no_watcher: return "NoWatcher";
  }
  return "";
}

std::string label_of_path(std::string path) {
  static const RE2 id("[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}");
  RE2::GlobalReplace(&path, id, "*");
  return printable(path);
}

}  // namespace scrutineer::stores::zookeeper

#include "explorer/checkpoint/manifest.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "explorer/base/durable_file.h"
#include "explorer/checkpoint/record.h"

namespace scrutineer {

template <>
struct Record<SavedFinding> {
  static void fields(auto& finding, const auto& field) {
    field("property", finding.property);
    field("length", finding.length);
    field("state", finding.state);
    field("action", finding.action);
    if (finding.action) field("next", finding.next);
  }
};

template <>
struct Record<SearchPosition> {
  static void fields(auto& position, const auto& field) {
    field("action_kinds", position.action_kinds);
    field("properties", position.properties);
    field("significant", position.significant);
    field("record_bytes", position.record_bytes);
    field("level_sizes", position.level_sizes);
    field("level_expanded", position.level_expanded);
    field("expanded", position.expanded);
    field("actions", position.actions);
    field("findings", position.findings);
    field("pending", position.pending);
    field("seconds", position.seconds);
    field("graph_states", position.graph_states);
  }
};

namespace {

using Json = nlohmann::ordered_json;

constexpr int format = 2;
constexpr const char* what_it_is = "a search between two rounds";
constexpr const char* byte_order = std::endian::native == std::endian::little ? "little" : "big";

std::string checksum_text(std::uint64_t value) { return fmt::format("{:016x}", value); }

std::uint64_t checksum_of(const std::string& bytes) {
  FileChecksum sum;
  sum.add(bytes);
  return sum.value();
}

// The last line, for the text before it.
std::string seal_of(const std::string& body) {
  return fmt::format(",\n  \"checksum\": \"{}\"\n}}\n", checksum_text(checksum_of(body)));
}

// Each property at most once: a search keeps the first finding of it.
bool are_findings_possible(const SearchPosition& position) {
  std::set<std::size_t> found;
  const auto is_possible = [&](const SavedFinding& one, std::size_t length_max) {
    return one.property < position.properties.size() && found.insert(one.property).second &&
           one.length <= length_max && one.state.size() == position.significant.size() &&
           one.next.size() == (one.action ? one.state.size() : 0);
  };
  const std::size_t last_complete = position.level_sizes.size() - 2;
  return std::all_of(position.findings.begin(), position.findings.end(),
                     [&](const auto& one) { return is_possible(one, last_complete); }) &&
         std::all_of(position.pending.begin(), position.pending.end(),
                     [&](const auto& one) { return is_possible(one, 0); });
}

// What the numbers say of each other. The checksum keeps accidents out; this keeps a mistake of
// the program that wrote them from becoming a wrong verdict.
bool is_consistent(const CheckpointManifest& manifest) {
  std::uint64_t written = 0;
  for (const auto& [end, ranks] : manifest.stretches) {
    if (end < written || ranks == 0 || ranks > manifest.states_checksums.size()) return false;
    written = end;
  }
  if (!manifest.position) return manifest.states_bytes == 0 && manifest.stretches.empty();
  const SearchPosition& position = *manifest.position;
  const auto& sizes = position.level_sizes;
  if (position.graph_states) {
    return sizes == std::vector{written} && position.record_bytes == sizeof(std::uint64_t) &&
           written * position.record_bytes == manifest.states_bytes;
  }
  const auto is_level = [&](std::uint64_t size) {
    return size > 0 && size <= manifest.states_bytes;  // so that sums are far from overflowing
  };
  // It is between rounds of a level that has states; the next level may still be empty.
  if (sizes.size() < 2 || !std::all_of(sizes.begin(), sizes.end() - 1, is_level)) return false;
  const std::uint64_t level = sizes[sizes.size() - 2];
  const std::uint64_t states = position.states();
  const std::uint64_t transitions =
      std::accumulate(position.actions.begin(), position.actions.end(), std::uint64_t{0});
  return written == states && position.level_expanded <= level &&
         position.expanded == states - sizes.back() - level + position.level_expanded &&
         transitions >= states - sizes.front() &&  // each state but the first was led to
         states * position.record_bytes == manifest.states_bytes &&
         position.actions.size() == position.action_kinds.size() && position.seconds >= 0 &&
         are_findings_possible(position);
}

CheckpointManifest manifest_from(const Json& json) {
  if (json.at("checkpoint") != what_it_is) throw ManifestError("is not a checkpoint");
  if (json.at("format") != format && json.at("format") != 1) {
    throw ManifestError(
        fmt::format("has format {}; accepted: 1 or {}", json.at("format").dump(), format));
  }
  if (json.at("byte_order") != byte_order) {
    throw ManifestError(fmt::format("was written on a machine with {} byte order; accepted: {}",
                                    json.at("byte_order").dump(), byte_order));
  }
  CheckpointManifest manifest;
  json.at("version").get_to(manifest.version);
  manifest.subject = json.at("subject").dump();
  manifest.is_obsolete = json.at("format") == 1;
  manifest.has_second_name = json.value("has_second_name", manifest.is_obsolete);
  if (manifest.is_obsolete) return manifest;
  if (json.contains("learned")) json.at("learned").get_to(manifest.learned);
  json.at("is_complete").get_to(manifest.is_complete);
  json.at("states_bytes").get_to(manifest.states_bytes);
  for (const Json& checksum : json.at("states_checksums")) {
    manifest.states_checksums.push_back(std::stoull(checksum.get<std::string>(), nullptr, 16));
  }
  for (const Json& one : json.at("stretches"))
    manifest.stretches.push_back({one.at("end"), one.at("ranks")});
  if (!json.at("position").is_null()) read_record(json.at("position"), manifest.position.emplace());
  if (!is_consistent(manifest)) throw ManifestError("is damaged: its numbers are inconsistent");
  return manifest;
}

}  // namespace

std::uint64_t counted_bytes(const CheckpointManifest& manifest, std::size_t file,
                            std::uint64_t limit) {
  std::uint64_t bytes = 0;
  std::uint64_t begin = 0;
  for (const auto& [last, ranks] : manifest.stretches) {
    const std::uint64_t end = std::min(last, limit);
    const std::uint64_t each = manifest.position->record_bytes;
    const Placement placement(each, ranks);
    if (file < ranks)
      bytes += (placement.held_below(end, file) - placement.held_below(begin, file)) * each;
    begin = end;
  }
  return bytes;
}

std::vector<SlabRange> written_slabs(const CheckpointManifest& manifest, std::uint64_t from,
                                     std::uint64_t to) {
  std::vector<SlabRange> all;
  for (const auto& [end, ranks] : manifest.stretches) {
    const auto some =
        Placement(manifest.position->record_bytes, ranks).slabs(from, std::min(end, to));
    all.insert(all.end(), some.begin(), some.end());
    from = std::max(from, end);
  }
  return all;
}

std::string manifest_text(const CheckpointManifest& manifest) {
  Json json = Json::object();
  json["checkpoint"] = what_it_is;
  json["format"] = format;
  json["version"] = manifest.version;
  json["byte_order"] = byte_order;
  json["subject"] = Json::parse(manifest.subject, nullptr, false);
  if (json["subject"].is_discarded()) throw std::invalid_argument("the subject is not valid JSON");
  json["is_complete"] = manifest.is_complete;
  if (manifest.has_second_name) json["has_second_name"] = true;
  json["states_bytes"] = manifest.states_bytes;
  json["states_checksums"] = Json::array();
  for (const std::uint64_t sum : manifest.states_checksums)
    json["states_checksums"].push_back(checksum_text(sum));
  json["stretches"] = Json::array();
  for (const auto& [end, ranks] : manifest.stretches)
    json["stretches"].push_back({{"end", end}, {"ranks", ranks}});
  json["position"] = manifest.position ? write_record(*manifest.position) : Json();
  if (!manifest.learned.empty()) json["learned"] = manifest.learned;
  // A file's name may have any bytes; JSON has UTF-8 only.
  std::string body = json.dump(2, ' ', false, Json::error_handler_t::replace);
  body.resize(body.size() - 2);  // without the last "\n}"
  return body + seal_of(body);
}

CheckpointManifest manifest_of(const std::string& text) {
  const std::size_t seal_size = seal_of("").size();
  const std::string body = text.substr(0, text.size() - std::min(text.size(), seal_size));
  if (body + seal_of(body) != text) {
    throw ManifestError("is damaged: its checksum does not match");
  }
  try {
    return manifest_from(Json::parse(text));
  } catch (const ManifestError&) {
    throw;
  } catch (const std::exception& error) {  // JSON's, or those of a number that is none
    throw ManifestError(fmt::format("is damaged: {}", error.what()));
  }
}

}  // namespace scrutineer

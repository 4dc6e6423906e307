// Does to an object what the server's types and its validation do. It covers the metadata of every
// kind, and the kinds that hold locks.
#pragma once

#include "programs/stores/kubernetes/resources.h"
#include "programs/stores/store.h"

namespace scrutineer::stores::kubernetes {

/// Begins the message of the rejection of a Lease's time.
inline constexpr std::string_view demand_on_times =
    "a time of a Lease needs six decimals and a zone, as in 2006-01-02T15:04:05.000000Z";

/// These times count from 1970.
[[nodiscard]] std::string text_of_time(Time time, bool has_decimals);
[[nodiscard]] std::optional<Time> time_of_text(const std::string& text);

/// Drops the members that the kind lacks, and the empty ones. Throws a Rejection with the status
/// 400 if a member has the wrong type.
void normalise(const Resource& resource, json& object);

/// `old` is null for a new object. Throws a Rejection with the status 422.
void validate(const Target& target, const json& object, const json& old);

}  // namespace scrutineer::stores::kubernetes

// When a check of the kit goes from one stage to the next. Each is a count, never a time, so that
// the result is the same on every machine. `model/packed/known.h` names the stages.
#pragma once

#include <cstddef>
#include <cstdint>

namespace scrutineer::threshold {

// ---- tables, in rows; Protocol::turns_max says how many rows a protocol can afford

/// A closure of this share of the rows takes a moment.
inline constexpr std::size_t quick_divisor = 32;
/// Learned tables are brief up to this share, since each round makes them anew.
inline constexpr std::size_t brief_learned_divisor = 16;
/// The images of the known values may take this share.
inline constexpr std::size_t images_divisor = 16;
/// A closure with so many times the local states that runs reach is mostly waste.
inline constexpr std::size_t waste_factor = 8;

// ---- the search by novelty that guesses which values the tables need

inline constexpr int guess_width = 2;
inline constexpr std::uint64_t guessed_states = 2048;
/// Beyond these, for each seed, and for so many states of the last round.
inline constexpr std::uint64_t guessed_per_seed = 4;
inline constexpr std::uint64_t searched_per_guessed = 8;
/// With a node program's service, a scout goes so many times as deep as the last round.
inline constexpr std::uint32_t scout_factor = 3;
/// After a scout, a search that keeps every state goes on from the seeds, for at most so many.
inline constexpr std::uint64_t states_after_scout = 100'000;
/// So many of its states are tried for symmetry.
inline constexpr std::size_t symmetry_samples = 64;

// ---- the search without tables, in states

/// Before large tables, which take seconds.
inline constexpr std::uint64_t states_before_tables = 250'000;
/// Before large tables, if a short hunt has seen a violation, so that the search has an end.
inline constexpr std::uint64_t states_before_violation = 4'000'000;
inline constexpr int short_hunt_width = 1;
inline constexpr std::uint64_t short_hunt_states = 12'000;
/// After a limit that came before any tables were ready.
inline constexpr std::uint64_t states_after_limit = 1000;

// ---- after a suspicion of the covering search

/// So many trails are followed for one property.
inline constexpr int trails = 8;
/// The hunt for what no trail has shown; the exact search comes after it.
inline constexpr std::uint64_t states_of_hunt = 100'000;
/// The exact search for a shorter counterexample.
inline constexpr std::uint64_t states_for_shortest = 30'000;

}  // namespace scrutineer::threshold

// What a step did besides changing its lane, in short sentences; shared by the formats for people.
//
// Messages have letters, in the order in which they were sent: a person can follow "c" from its
// sending, where its whole fate is told ahead, to the step at which it arrives.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "traces/story/story.h"

namespace scrutineer {

struct Note {
  enum class Kind { message, link, remark, log, property, alarm };  // alarm: the story's property
  Kind kind = Kind::remark;
  std::string text;
};

struct NoteOptions {
  std::string_view arrow = "->";  // between the lanes of a message
  bool is_full = false;  // also changes of state, the log, what is in flight, all properties
  std::size_t from = 0;  // the first moment shown: letters of earlier ones are explained
};

/// "a", "b", ..., "z", "aa", "ab", ...: the letter of Story::transits[transit].
[[nodiscard]] std::string letter_of(std::size_t transit);

/// Where a line should not be broken, in the texts of notes.
inline constexpr std::string_view no_break_space = "\xc2\xa0";

/// "c RequestVote t1 n1->n2", with no-break spaces.
[[nodiscard]] std::string message_text(const Story& story, std::size_t transit,
                                       std::string_view arrow);

/// "arrives at 2 and 5", "stays in flight", "is lost at 3".
[[nodiscard]] std::string fate_text(const Transit& transit);

/// The notes on Story::moments[moment]: messages sent, sent again and lost, links, remarks, and the
/// properties whose standing changed.
[[nodiscard]] std::vector<Note> notes_on(const Story& story, std::size_t moment,
                                         const NoteOptions& options);

/// The first moment at which the property of the trace is violated or witnessed.
[[nodiscard]] std::optional<std::size_t> decisive_moment(const Story& story);

/// The heading: "election_safety is violated in 6 steps: it says that ...".
[[nodiscard]] std::string heading_of(const Story& story);

/// "election_safety says that at most one server ...".
[[nodiscard]] std::string claim_of(const Story& story);

/// What is to be said after table and proof, a paragraph each: the steps that the proof does not
/// need, the number of shortest counterexamples.
[[nodiscard]] std::vector<std::string> closing_texts(const Story& story);

/// "holds", "violated", "witnessed", "open".
[[nodiscard]] std::string_view standing_name(Standing standing);

/// The standing of a property after a step: "holds", "violated", and "violated at step 5" for what
/// an earlier step has decided for good.
[[nodiscard]] std::string standing_at(const Story& story, std::size_t moment, std::size_t property);

/// Whether the explanation found the step to be needed; true where it says nothing of steps.
[[nodiscard]] bool is_needed(const Story& story, std::size_t moment);

// -------------------------------------------------------------------------------------------------
// What a report says of a story in prose: the same sentences in every format that has some.

/// "election_safety is violated in 6 steps", "leader_elected is reached in 3 steps".
[[nodiscard]] std::string verdict_words(const Story& story);

/// What a diagram shows, for those who do not see it: the lanes, and every step with its remarks.
[[nodiscard]] std::string diagram_description(const Story& story);

}  // namespace scrutineer

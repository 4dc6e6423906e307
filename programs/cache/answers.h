// What a node program has answered, each answer once.
//
// Idea: a new answer is mostly made of old pieces. Its `state`, its view, its disks and its
// messages have come before in other answers. So we find the pieces in the line without parsing it,
// and parse each piece once. A state is kept once, and an answer keeps the rest of its line.
//
// A program with `digests` gives the text of a state once in each process, beside a short name for
// it. Later answers have only that name.
//
// Rejected: a digest that is our own hash of the state. The program would have to sort its members
// as we do, and we would need a second request wherever we read the text.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/function_ref.h"
#include "programs/cache/shards.h"
#include "programs/wire/wire.h"

namespace scrutineer::node {

/// Any thread. Its functions throw as `read_answer`.
class AnswerStore {
 public:
  /// What Answer has under these names.
  struct Hashes {
    std::uint64_t effect, whole_state;
  };

  AnswerStore(const Dialect& dialect, bool has_digests)
      : dialect_(dialect), has_digests_(has_digests) {}

  /// If the line has a digest and its state, keeps them, and leaves only the digest in the line.
  void learn_digest(std::string& line);
  /// `is_end`: the line is a panic in the name of a process that has ended.
  [[nodiscard]] const Answer* keep(std::string text, bool is_end = false);
  /// Keeps neither the answer nor its state.
  [[nodiscard]] Hashes hashes_of(std::string text);
  /// The first two ways in which the program has written a body or a disk.
  [[nodiscard]] std::vector<std::string> spellings_of(std::uint64_t datum) const;
  /// The request, with its datum as the program wrote it first.
  [[nodiscard]] std::string line_of(const Request& request, bool is_replay = false) const;

  [[nodiscard]] bool any_of(FunctionRef<bool(const Answer&)> predicate) const;
  [[nodiscard]] bool has_state() const { return has_state_; }
  [[nodiscard]] std::uint64_t longest_line() const { return longest_line_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  // As in Answer.
  struct Line {
    std::string text;
    const StateText* state = nullptr;
    std::size_t state_place = 0;
    std::uint64_t key = 0;  // a hash of the text and the state
  };

  [[nodiscard]] const StateText* state_of(std::string_view text, StateText* unkept);
  [[nodiscard]] Line without_state(std::string text, StateText* unkept);
  [[nodiscard]] const Answer* piece(std::string_view before, std::string_view value,
                                    std::string_view after);
  [[nodiscard]] std::optional<Answer> from_pieces(std::string_view line);
  [[nodiscard]] Answer read(Line line);
  void note_spellings(const std::string& line);

  const Dialect& dialect_;
  const bool has_digests_;
  Shards<Answer> answers_;                      // by Line::key
  Shards<Answer> pieces_;                       // answers that have one piece, or only a frame
  Shards<StateText> states_;                    // by StateText::key
  Shards<const StateText*> digests_;            // by the hash of their text
  Shards<std::vector<std::string>> spellings_;  // by datum
  Shards<bool> spelled_;                        // the hashes of all texts that were looked at
  std::atomic<bool> has_state_{false};
  std::atomic<std::uint64_t> bytes_{0}, longest_line_{1};
};

}  // namespace scrutineer::node

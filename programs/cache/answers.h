// Parses a node program's answers, and stores each distinct answer once.
//
// A new answer consists mostly of known pieces: its `state`, view, disks and messages have appeared
// in earlier answers. So we locate the pieces without parsing the line, and parse each distinct
// piece once. Answers share their states, and keep only the rest of their lines.
//
// If a program declares `digests`, each process sends the text of a state once, together with a
// short name, the digest. Later answers contain only the digest.
//
// Rejected: our own hash of the state as the digest. The program would have to sort its members as
// we do, and we would need a second request wherever we read the text.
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

/// The class is thread-safe. Its functions throw like `read_answer`.
class AnswerStore {
 public:
  /// See Answer::effect and Answer::whole_state.
  struct Hashes {
    std::uint64_t effect, whole_state;
  };

  AnswerStore(const Dialect& dialect, bool has_digests)
      : dialect_(dialect), has_digests_(has_digests) {}

  /// If the line has a digest and its state, keeps them, and leaves only the digest in the line.
  void learn_digest(std::string& line);
  /// Returns the stored answer for this line. See Answer::is_end for `is_end`.
  [[nodiscard]] const Answer* keep(std::string text, bool is_end = false);
  /// Hashes a line without storing the answer or its state.
  [[nodiscard]] Hashes hashes_of(std::string text);
  /// Returns the first two distinct texts that the program has written for a body or a disk.
  [[nodiscard]] std::vector<std::string> spellings_of(std::uint64_t datum) const;
  /// Returns the request's line, with its body or disk as the program first wrote it.
  [[nodiscard]] std::string line_of(const Request& request, bool is_replay = false) const;

  [[nodiscard]] bool any_of(FunctionRef<bool(const Answer&)> predicate) const;
  [[nodiscard]] bool has_state() const { return has_state_; }
  [[nodiscard]] std::uint64_t longest_line() const { return longest_line_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  // A line whose state is replaced by a placeholder, like Answer::text.
  struct Line {
    std::string text;
    const StateText* state = nullptr;
    std::size_t state_place = 0;
    std::uint64_t key = 0;  // A hash of the text and the state.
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
  Shards<Answer> answers_;            // The key is Line::key.
  Shards<Answer> pieces_;             // Partial answers, each parsed from one piece or one frame.
  Shards<StateText> states_;          // The key is StateText::key.
  Shards<const StateText*> digests_;  // The key is the hash of the digest.
  Shards<std::vector<std::string>> spellings_;  // The key is the datum.
  Shards<bool> spelled_;  // The hashes of all texts that `note_spellings` has seen.
  std::atomic<bool> has_state_{false};
  std::atomic<std::uint64_t> bytes_{0}, longest_line_{1};
};

}  // namespace scrutineer::node

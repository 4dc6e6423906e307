// Reads logs into facts. No line is dropped in silence: what is not understood is counted by kind,
// with an example.
#pragma once

#include <atomic>
#include <cstdint>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "audit/reading/damaged_lines.h"
#include "audit/reading/format.h"
#include "audit/reading/message.h"

namespace scrutineer::audit {

/// Lines that are not understood or are left out, of one kind.
struct UnreadLines {
  static constexpr std::uint32_t any_format = ~std::uint32_t{0};

  std::uint64_t count = 0;
  std::uint64_t line = 0;              // the first one
  std::string example;                 // its beginning
  std::vector<std::uint64_t> numbers;  // of all that may be about elections
  std::uint32_t formats = 0;           // one bit per format in which they could change a judgement

  void add(std::uint64_t number, std::uint32_t in_formats);
};

struct LogFile {
  std::string path;  // as given; "-" for standard input
  std::uint64_t lines = 0;
  std::uint64_t facts = 0;   // and lines that have only a mention
  std::uint64_t others = 0;  // log lines that tell nothing of elections
  std::map<std::string, UnreadLines, std::less<>> unread;
  std::map<std::string, UnreadLines, std::less<>> left_out;  // understood, but not judged
  std::map<std::uint8_t, std::uint64_t> formats;             // facts by format
  Time first = no_time;  // of its first and last line with a time
  Time last = no_time;
  // After a fact, the time of the first other line that comes two seconds or more later.
  std::vector<Time> signs_of_life;
  Time resolution = 0;  // of the times of its facts; 0: they have none
  Time period = 0;      // of its stamps (`Stamp::period`)
  bool has_zone = true;
  std::string damage;                    // why its rest could not be read; empty if it could
  std::optional<std::uint32_t> copy_of;  // another file that has all its lines about elections
  bool is_newest_first = false;          // its lines were turned around
  std::size_t width = 0;                 // at which its lines were broken; 0: they were not
  bool can_be_sorted = false;            // see `cluster/repairs.h`
  bool is_sorted = false;
  bool is_former = false;   // it was replaced while it was followed; `path` is another file now
  bool is_emptied = false;  // the same, in its place: its last lines may not have been read

  [[nodiscard]] bool is_empty() const { return first == no_time && facts == 0 && unread.empty(); }
};

struct Member {
  Name id = 0;
  Name address = 0;  // 0: unknown
};

/// A name that a node gives itself: by its file, or by the name that its lines have there.
struct OwnName {
  std::uint32_t file = 0;
  Name node = 0;
  Name own = 0;
  auto operator<=>(const OwnName&) const = default;
};

/// A server knows that there is another one, and that it has been in a term.
struct Hearsay {
  Name of = 0;
  std::int64_t term = unknown;
  Name by = 0;
  auto operator<=>(const Hearsay&) const = default;
};

struct Logs {
  std::vector<LogFormat> formats;
  Names names;
  std::vector<LogFile> files;
  std::vector<Fact> facts;        // file by file, in the order of their lines
  std::vector<Mention> mentions;  // each once between two facts of its file
  std::vector<std::vector<Member>> member_lists = {{}};
  std::set<OwnName> own_names;
  std::set<std::pair<Name, Name>> addresses;  // of servers, where no list of members has them
  // Lines that are no facts of the server that says them, but tell of another one: when the first
  // one came.
  std::map<Hearsay, Time> hearsay;
  std::set<std::pair<std::uint32_t, Name>> peers;  // the servers that such lines of a file name
  std::set<Name> speakers;                         // names from wrappings, not from messages
  std::set<Name> groups;                           // Raft groups that lines name
  bool has_named_lines = false;                    // --node-from: each line says whose it is

  /// Notes that the line of `fact` is not judged, for the report.
  void leave_out(const Fact& fact, const std::string& why, bool could_matter);
  /// Whether the lines could change a judgement: words of a format that no log has could not.
  [[nodiscard]] bool can_matter(const UnreadLines& lines) const;
  /// Whether all formats that were found log every change of a term.
  [[nodiscard]] bool has_all_terms() const;
  /// Those of all lists, some of them several times.
  [[nodiscard]] std::vector<Member> members() const;
};

class LogReader {
 public:
  /// `node_from` finds the node's name in each line, by its first group; empty: names are found by
  /// themselves. Throws FormatFault if it is no expression, or has no group.
  LogReader(std::vector<LogFormat> formats, const std::string& node_from);
  ~LogReader();
  LogReader(const LogReader&) = delete;
  LogReader& operator=(const LogReader&) = delete;

  /// All of a log, or what comes before `stop` is set. Throws nothing for what is in it. Returns
  /// its number in `Logs::files`.
  std::uint32_t read(std::istream& in, const std::string& path,
                     const std::atomic<bool>* stop = nullptr);
  /// The same log without any line so far.
  std::uint32_t begin(const std::string& path);
  /// Lines that were added to it since.
  void read_on(std::uint32_t file, std::istream& in, const std::atomic<bool>* stop = nullptr);
  /// It has another name now; or none, if it was replaced (`LogFile::is_former`).
  void rename(std::uint32_t file, const std::string& path, bool is_former);
  void note_emptied(std::uint32_t file) { logs_.files[file].is_emptied = true; }

  /// What was read, once.
  [[nodiscard]] Logs take() { return std::move(logs_); }
  /// What was read so far.
  [[nodiscard]] Logs copy() const;

 private:
  LogFile& log() { return logs_.files[file_]; }
  void read_piece(std::string_view piece);
  void read_line(std::string_view line);
  Name author_of(std::string_view line, const Values& values);
  std::uint32_t formats_with_words_of(std::string_view line);
  Fact fact_from(const Values& values, std::string_view line);
  void add_fact(std::uint8_t format, const LineRule& rule, const Values& values, const Stamp& stamp,
                std::string_view line);
  void add_mention(const Mention& mention);
  bool is_said_again(const Fact& fact);
  void count_other(std::string_view line);
  void count_unread(std::string_view kind, std::string_view line,
                    std::uint32_t formats = UnreadLines::any_format);
  void note_time(const Stamp& stamp);
  Stamp in_its_year(Stamp stamp);
  std::uint32_t members_told(const Fact& fact, const Values& values);
  std::uint32_t member_list(const LogFormat& format, std::string_view text);
  std::uint32_t member_list_after(Name joins, Name leaves);

  struct Remembered {
    std::int64_t term = unknown;
    Name peer = 0;
  };

  Logs logs_;
  std::unique_ptr<re2::RE2> any_text_;  // the texts of all rules: most lines have none
  std::unique_ptr<re2::RE2> any_hint_;  // these texts and their hints
  std::unique_ptr<re2::RE2> node_from_;
  MessageReader messages_;
  std::map<std::string, std::uint32_t, std::less<>> known_lists_;
  struct Reading {
    std::optional<Remembered> remembered;
    std::optional<JsonRecords> records;
    SpeakerColumn column;
    std::string long_line;  // the end of the last piece of a line that goes on
    Time last_fact = 0;     // `no_time` once a sign of life has followed it
    bool is_after_gap = true;
    bool is_dated = false;       // its program writes stamps with a year
    std::size_t format = 0;      // of its last line
    Time passed = 0;             // whole periods, since its first stamp
    std::vector<Fact> said;      // since something changed; without time and place
    std::optional<Fact> again;   // the last fact, if it was said again: a follower's state
    std::optional<Name> leader;  // whose last line is a sign of life
    std::set<std::tuple<MentionKind, Name, Name, std::int64_t>> mentioned;  // since its last fact
    LineSorting sorting;
    // Who joined since its server was new; nothing if it was not, or if lines have whole lists.
    std::optional<std::set<Name>> joined;
    std::size_t win = 0;  // its fact
  };
  std::vector<Reading> readings_;  // by file
  std::uint32_t file_ = 0;         // that is read
  std::uint64_t line_ = 0;         // of it
  std::uint64_t unfinished_ = 0;   // its last line, if that has no end
};

// -------------------------------------------------------------------------------------------------
// Logs that go on when the year ends, and do not say so.
//
// "Dec 31 23:59:59" has no year, and some stamps have no day. Within a file, a stamp that goes back
// by more than half a year is of the next one (`LogReader`). Of several files nobody knows which
// comes first, for a year is a circle. It is cut at the longest time of which no file says
// anything: a log of December and one of January are two days, and not a year with a hole.

/// Moves files to the next year, or day, where that brings all of them together.
void join_years(Logs& logs);

}  // namespace scrutineer::audit

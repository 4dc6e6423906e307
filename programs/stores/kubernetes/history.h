// Remembers the recent changes, as the server's cache does, and sends them to watches.
#pragma once

#include <deque>

#include "programs/stores/kubernetes/encoding.h"
#include "programs/stores/kubernetes/objects.h"
#include "programs/stores/kubernetes/selector.h"

namespace scrutineer::stores::kubernetes {

class History {
 public:
  /// Returns the objects of a resource as they were at a revision. Throws a Rejection with the
  /// status 410 if that is too long ago.
  [[nodiscard]] std::map<std::string, Version> at(const Objects& objects, const Resource& resource,
                                                  Revision revision) const;
  /// Answers the request, and goes on with the events. Throws a Rejection.
  void watch(ConnectionId connection, const http::Request& request, const Target& target,
             const Objects& objects, Effects& effects);
  void add(const Change& change, Effects& effects);
  void close(ConnectionId connection) { watches_.erase(connection); }
  /// Ends all watches, and forgets all changes up to this revision.
  void restart(Revision revision);

  /// Sends the bookmarks that are due, and ends the watches whose time is over.
  void advance(const Objects& objects, Effects& effects);
  [[nodiscard]] std::optional<Time> next_timer() const;

 private:
  struct Watch {
    Resource resource;
    Selector selector;
    Encoder encoder;
    Revision after;
    Time end;
    Time next_bookmark;  // It is `end` if no further bookmark comes.
    bool keeps_alive;
    bool is_websocket;  // Clients in Java watch in this way.

    [[nodiscard]] std::string message(std::string_view type, const json& object) const;
    /// Returns the end of the stream, after these bytes.
    [[nodiscard]] Output last_output(ConnectionId connection, std::string bytes,
                                     std::string label) const;
    void send(ConnectionId connection, std::string_view type, const json& object,
              Effects& effects) const;
    void send(ConnectionId connection, const Change& change, Effects& effects) const;
    [[nodiscard]] json bookmark(Revision revision) const;
    void plan_bookmark(Time now);
  };
  struct Recent {
    std::deque<Change> changes = {};
    Revision forgotten = 0;
  };

  [[nodiscard]] const std::deque<Change>& changes_since(const Resource& resource,
                                                        Revision revision) const;

  std::map<std::string, Recent> recent_;  // The key is the full name of a resource.
  Revision at_start_ = 0;
  std::map<ConnectionId, Watch> watches_;
};

/// Returns 0 if the request lacks the parameter. Throws a Rejection.
[[nodiscard]] std::int64_t number_in(const http::Request& request, std::string_view parameter);
[[nodiscard]] bool has_flag(const http::Request& request, std::string_view parameter);
/// Returns what a trace shows of an object, such as " version=7 holder=n1".
[[nodiscard]] std::string summary_of(const json& object);

}  // namespace scrutineer::stores::kubernetes

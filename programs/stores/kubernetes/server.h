// The API server of Kubernetes, as a whole client sees it over HTTP.
#pragma once

#include <span>

#include "programs/stores/kubernetes/history.h"
#include "programs/stores/kubernetes/manifests.h"

namespace scrutineer::stores::kubernetes {

/// The functions throw kit::Refusal for what we lack. See `Store` for their meaning.
class Server {
 public:
  /// `options` is the member "kubernetes" of the answer to hello.
  Server(const json& options, std::span<const Manifest> manifests, bool explains);

  /// Returns the first lock that has a holder, or null.
  [[nodiscard]] const Stored* held_lock() const;
  [[nodiscard]] Grant grant() const;
  [[nodiscard]] std::string label_of(std::string_view bytes) const;
  void serve(const Call& call, Effects& effects);
  void close(ConnectionId connection) { history_.close(connection); }
  void restart() { history_.restart(objects_.revision()); }
  bool change(stores::Change change, Effects& effects);
  void advance(Time now, Effects& effects);
  [[nodiscard]] std::optional<Time> next_timer() const;

 private:
  void add(const Manifest& manifest);
  void edit_next_object(Effects& effects);
  [[nodiscard]] Output answer(const http::Request& request, Target target);
  [[nodiscard]] Output list(const http::Request& request, const Target& target, const json& body);
  void publish(Effects& effects);
  void note_rejection(const Rejection& rejection, Effects& effects);

  Time epoch_;
  bool explains_;
  Resources resources_;
  Objects objects_;
  History history_;
  Target lock_;                 // This object has last got a holder.
  std::vector<Target> edited_;  // Somebody edits these objects in turn.
  std::size_t edits_ = 0;
  Time next_edit_{};
  unsigned overloads_ = 0;
  int bad_times_ = 0;
  bool has_written_lease_ = false;
};

}  // namespace scrutineer::stores::kubernetes

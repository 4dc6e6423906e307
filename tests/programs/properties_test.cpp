// The built-in properties of real code, as the simulator evaluates them.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "model/contract.h"
#include "programs/properties/property_list.h"
#include "programs/properties/view_properties.h"
#include "programs/simulation/cluster/property_watch.h"

namespace scrutineer::simulation::watched_views {
namespace {

// Watches one property in a cluster of two nodes and a store.
class WatchedViews {
 public:
  explicit WatchedViews(std::string_view name) : properties_(1) {
    const node::PropertyRow& row = *node::property_row(name);
    properties_[0].kind = row.kind;
    properties_[0].holds = row.holds;
    properties_[0].holds_on_step = row.holds_on_step;
    for (ServerId i = no_server; i <= 2; ++i)
      (void)watch.see({i, views_[at(i)], {}, true, false, false}, false);
  }

  // Returns whether the party's new view decides the property.
  bool decides(ServerId i, std::string_view view, bool is_up = true) {
    const View before = std::exchange(views_[at(i)], View::of(view));
    return !watch.see({i, views_[at(i)], before, is_up, false, false}, true).empty();
  }

 private:
  std::vector<WatchedProperty> properties_;
  std::array<View, 3> views_;

 public:
  PropertyWatch watch{properties_, 2};
};

TEST_CASE("properties of code: each row has its words, and the function of its kind") {
  for (const node::PropertyRow& row : node::property_rows()) {
    INFO(std::string(row.name));
    CHECK(!row.sentence.empty());
    CHECK(row.reads.size() + row.store_reads.size() > 0);
    CHECK((row.holds_on_step != nullptr) == (row.kind == PropertyKind::step_invariant));
    CHECK((row.holds == nullptr) == (row.kind == PropertyKind::step_invariant));
    CHECK((row.premise_of.empty() || node::property_row(row.premise_of) != nullptr));
  }
}

TEST_CASE("properties of code: election safety remembers a leader that has resigned") {
  WatchedViews run("election_safety");
  CHECK(!run.decides(1, R"({"role":"leader","term":1000})"));
  CHECK(!run.decides(1, R"({"role":"follower","term":1001})"));
  CHECK(!run.decides(2, R"({"role":"leader","term":999})"));
  CHECK(run.decides(2, R"({"role":"leader","term":1000})"));
}

TEST_CASE("properties of code: a crash may lose a term only if no peer has heard of it") {
  for (const bool is_announced : {false, true}) {
    WatchedViews run("term_monotonic");
    CHECK(!run.decides(1, R"({"term":2})"));
    if (is_announced) run.watch.announce(1, {2});
    CHECK(run.decides(1, R"({"term":1})", false) == is_announced);
  }
}

TEST_CASE("properties of code: fencing reads the view of the store") {
  WatchedViews run(node::fencing);
  CHECK(!run.decides(no_server, R"({"term":1,"write_term":2})"));
  CHECK(run.decides(no_server, R"({"term":3,"write_term":1})"));
}

TEST_CASE("properties of code: a view that has moved breaks the watch's contract") {
  WatchedViews run(node::no_panic);
  const View elsewhere;
  CHECK_THROWS_AS(run.watch.see({1, elsewhere, elsewhere, true, false, false}, true),
                  BrokenContract);
}

TEST_CASE("properties of code: only giving up after a failed call is one cause at all lines") {
  const auto cause_at = [](std::size_t line, const char* text) {
    Cause cause{
        .property = std::string(node::no_panic), .line = Site{{"node.go", line}}, .panic = text};
    kit::ByFault<int> faults;
    faults[kit::Fault::failed_call] = 1;
    node::classify(cause, faults);
    return cause;
  };
  const Cause gives_up = cause_at(1, "cannot renew: timeout");
  CHECK(gives_up.is_same(cause_at(2, "cannot release: timeout")));
  CHECK(!gives_up.is_same(cause_at(2, "runtime error: invalid memory address")));
}

}  // namespace
}  // namespace scrutineer::simulation::watched_views

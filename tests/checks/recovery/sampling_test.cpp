// Tests the random walks of recovery, and each way in which a sample can end.
#include "checks/recovery/sampling.h"

#include <atomic>

#include <doctest/doctest.h>

#include "checks/recovery/sample_answer.h"
#include "checks/subject/evidence.h"
#include "tests/checks/recovery/toy_election.h"

namespace scrutineer::test {
namespace {

using recovery::SampleResult;

struct ToySampler {
  void run(const ToyElection& nodes, std::uint64_t situations) {
    const LivenessQuestion question{
        .kind = LivenessKind::recovers, .goal = "", .situations = situations};
    sample =
        recovery::take_sample(nodes, nodes.path_after(prefix), question, watched, options, tally);
    answer = recovery::answer_of(sample, tally, question, nodes.settings.values);
  }

  std::vector<std::string> prefix;
  std::vector<Property<kit::World>> watched;
  SearchOptions options;

  recovery::Tally tally;
  recovery::Sample sample;
  LivenessResult answer;
};

// Candidates never retry, and no step behaves as real code would.
struct UnrealisticToy final : ToyElection {
  UnrealisticToy() : ToyElection({"retry"}) {}
  [[nodiscard]] bool is_realistic(const kit::World&, const kit::Action&) const override {
    return false;
  }
};

}  // namespace

TEST_CASE("recovery: a walk depends only on its seed and its number, and can be replayed") {
  const ToyElection nodes;
  const kit::World begin = nodes.after({});
  const auto walk = [&](std::uint64_t seed, std::uint64_t number) {
    return recovery::take_walk(nodes, begin, seed, number, {}, {});
  };
  CHECK(walk(1, 0).steps.empty());
  for (std::uint64_t number = 1; number <= 10; ++number) {
    CAPTURE(number);
    const recovery::Walk first = walk(1, number);
    CHECK((first.steps == walk(1, number).steps));
    CHECK((first.steps != walk(2, number).steps));
    CHECK((recovery::walk_again(nodes, begin, first.steps).end == first.end));
  }
}

TEST_CASE("recovery: a correct election is sampled, and a later sample continues the tally") {
  ToySampler sampler;
  for (const std::uint64_t situations : {10U, 25U}) {
    sampler.run(ToyElection(), situations);
    CHECK(sampler.sample.result == SampleResult::recovered);
    CHECK(sampler.answer.recovered() == situations);
    CHECK(earned_verdict(sampler.answer) == PropertyVerdict::sampled);
  }
}

TEST_CASE("recovery: a failing walk shrinks to the same short trace for any number of threads") {
  const ToyElection nodes({"retry"});
  const auto steps_with = [&](unsigned threads) {
    ToySampler sampler;
    sampler.options.threads = threads;
    sampler.run(nodes, 100);
    REQUIRE(sampler.sample.result == SampleResult::not_recovered);
    CHECK(earned_verdict(sampler.answer) == PropertyVerdict::violated);
    const Path<served::Model>& path = sampler.sample.finding.value().path;
    CHECK(!recovery::objection_to_setback(nodes, path, sampler.answer.sequel.setback.value()));
    return path.steps;
  };
  const auto steps = steps_with(1);
  CHECK(steps.size() <= toy_split_vote.size());
  CHECK((steps == steps_with(3)));
}

TEST_CASE("recovery: a violated invariant ends the sample, unless it is asked to continue") {
  const ToyElection nodes({"vote_once"});
  for (const bool continues : {false, true}) {
    ToySampler sampler;
    sampler.prefix = toy_split_vote;
    sampler.watched = nodes.invariants();
    sampler.options.continue_after_violation = continues;
    sampler.run(nodes, 20);
    CHECK(sampler.sample.result ==
          (continues ? SampleResult::recovered : SampleResult::watched_violated));
    CHECK(sampler.answer.stop == (continues ? StopReason::exhausted : StopReason::violation));
    CHECK(sampler.sample.watched.at(0).verdict == PropertyVerdict::violated);
  }
}

TEST_CASE("recovery: a sample is vacuous if nobody leads even without faults") {
  ToySampler sampler;
  sampler.run(ToyElection({"vote"}), 10);
  CHECK(sampler.sample.result == SampleResult::vacuous);
  CHECK(earned_verdict(sampler.answer) == PropertyVerdict::vacuous);
}

TEST_CASE("recovery: a failure after an unrealistic step is inconclusive") {
  ToySampler sampler;
  sampler.prefix = toy_split_vote;
  sampler.run(UnrealisticToy(), 1);
  CHECK(sampler.sample.result == SampleResult::inconclusive);
  CHECK(sampler.tally.undecided == 1);
  CHECK(recovery::is_inconclusive(sampler.answer));
  CHECK(sampler.answer.open_reason.find("step 1") != std::string::npos);
  CHECK(earned_verdict(sampler.answer) == PropertyVerdict::undecided);
}

TEST_CASE("recovery: a signal leaves the sample undecided") {
  const std::atomic<bool> is_interrupted{true};
  ToySampler sampler;
  sampler.options.stop_requested = &is_interrupted;
  sampler.run(ToyElection(), 10);
  CHECK(sampler.sample.result == SampleResult::stopped);
  CHECK(sampler.answer.stop == StopReason::interrupted);
  CHECK(!recovery::is_inconclusive(sampler.answer));
  CHECK(earned_verdict(sampler.answer) == PropertyVerdict::undecided);
}

}  // namespace scrutineer::test

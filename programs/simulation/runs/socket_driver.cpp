#include "programs/simulation/runs/socket_driver.h"

namespace scrutineer::simulation {

using Kind = Step::Kind;
using Form = Trouble::Form;

namespace {

bool has_twist(const Step& step) { return step.twist != Twist() || step.may_stall; }

}  // namespace

bool SocketDriver::advance(Time end) {
  if (cluster.is_over()) return false;
  Step next = cluster.next_automatic();
  if (next.time > end || next.time == Time::max()) {
    if (end != Time::max()) cluster.now = std::max(cluster.now, end);
    return false;
  }
  take_automatic(std::move(next));
  return true;
}

void SocketDriver::take_automatic(Step step) {
  add_twist(step);
  cluster.now = step.time;
  if (!take(step) && step.kind == Kind::input) cluster.skip_input(step.node);
  // Messages between the nodes take no time.
  while (delivered_ < cluster.messages.size()) {
    const std::size_t k = delivered_++;
    (void)take({.kind = Kind::deliver,
                .node = cluster.messages[k].to,
                .message = k,
                .is_automatic = true,
                .seed = step.seed + 1});
  }
}

void SocketDriver::add_twist(Step& step) {
  if (!twisted_ || twisted_->node != step.node || twisted_->kind != step.kind) return;
  std::tie(step.twist, step.may_stall) = std::tie(twisted_->twist, twisted_->may_stall);
  twisted_.reset();
}

void SocketDriver::impose(const Conditions& conditions) {
  Driver::impose(conditions);
  if (conditions.cut_node == no_server) return;
  (void)take({.kind = Kind::trouble,
              .node = conditions.cut_node,
              .trouble = {Trouble::Form::silent, Trouble::for_good}});
}

// The user may check code that survives only the store's own errors.
bool SocketDriver::cause(ServerId i, Trouble trouble) {
  const Form form = trouble.form;
  const Setting* const errors = find_setting(setup.values.table(), "connection_errors");
  if (errors != nullptr && setup.values.get(*errors) == 0) {
    if (form == Form::refused || is_silence(form)) trouble.form = Form::rejected;
    if (form == Form::lost_reply || form == Form::reset || form == Form::restart) return false;
  }
  return take({.kind = Kind::trouble, .node = i, .trouble = trouble});
}

bool SocketDriver::comes_to_timer(ServerId i, Time end) {
  const Step next = cluster.next_automatic();
  if (next.kind != Kind::timer || next.node != i || next.time > end) return false;
  cluster.now = next.time;
  return true;
}

// Within one instant, a step comes after as many others as it did before.
void SocketDriver::replay(const Steps& steps, FunctionRef<bool()> is_enough) {
  SCRUTINEER_REQUIRES(cluster.steps.empty() && !steps.empty());
  const auto goes_on = [&] { return !cluster.is_over() && !is_enough(); };
  for (Step step : steps) {
    if (step.is_automatic && !has_twist(step)) continue;
    while (cluster.steps.size() >= setup.parties() && goes_on()) {
      const Step next = cluster.next_automatic();
      if (std::pair(next.time, cluster.steps_at(next.time)) >= std::pair(step.time, step.nth))
        break;
      take_automatic(next);
    }
    if (!goes_on()) return;
    step.id = 0;
    cluster.now = std::max(cluster.now, step.time);
    if (step.is_automatic) {
      twisted_ = std::move(step);
    } else {
      (void)cluster.take(std::move(step));
    }
  }
  while (goes_on() && steps.back().is_automatic && advance(steps.back().time)) {
  }
}

Steps scripted_steps(const Steps& steps) {
  Steps few;
  for (const Step& one : steps) {
    if (!one.is_automatic || has_twist(one)) few.push_back(one);
  }
  few.push_back({.kind = Kind::expire, .is_automatic = true, .time = steps.back().time});
  return few;
}

}  // namespace scrutineer::simulation

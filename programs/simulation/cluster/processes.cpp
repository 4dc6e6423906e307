#include "programs/simulation/cluster/processes.h"

#include <thread>

#include <nlohmann/json.hpp>

namespace scrutineer::simulation {

using Purpose = node::ProcessPool::Purpose;

// New processes start together, so that they load in parallel.
Processes::Processes(const Setup& setup, Use use)
    : setup_(setup), use_(use), are_new_(use == Use::confirmation || setup.needs_new_processes) {
  for (ServerId i = setup.has_ticks() ? no_server : 1; i <= setup.servers && are_new_; ++i)
    all_[at(i)] =
        std::make_unique<node::Process>(setup.program.pool().command_for(setup.has_sockets));
}

Processes::~Processes() {
  for (std::unique_ptr<node::Process>& one : all_) {
    if (one != nullptr && !are_new_) setup_.program.pool().give_back(std::move(one));
  }
}

std::string Processes::ask(ServerId party, std::string_view lines, std::size_t count) {
  node::ProcessPool& pool = setup_.program.pool();
  const Purpose purpose = use_ == Use::run ? Purpose::search : Purpose::replay;
  // After an exception, the process must not go back to the pool.
  std::unique_ptr<node::Process> process = std::move(all_[at(party)]);
  const auto hello = [&] {
    return use_ == Use::run ? setup_.hello : node::explaining(setup_.hello);
  };
  if (process == nullptr) {
    process = pool.take(hello(), {0, std::this_thread::get_id(), party, setup_.has_sockets}, 0);
    process->position.reset();
  } else if (process->greeting.empty()) {
    (void)pool.greet(*process, hello(), purpose);
  }
  node::Process::Response response = pool.ask_steps(*process, lines, count, purpose);
  if (!response.end.empty()) {
    has_lost_one_ = true;
    last_log_ = process->take_log();
    return node::line_of_end(response);
  }
  if (response.lines.size() > count) node::require_no_more(*process, response, count);
  all_[at(party)] = std::move(process);
  return std::move(response.lines.back());
}

std::string Processes::take_log(ServerId party) {
  return all_[at(party)] != nullptr ? all_[at(party)]->take_log() : std::exchange(last_log_, {});
}

node::BlockSets Processes::take_blocks() {
  node::BlockSets blocks;
  for (ServerId i = 1; i <= setup_.servers && setup_.program.has_coverage(); ++i) {
    if (all_[at(i)] != nullptr) blocks.add(node::object_in(ask(i, "{\"type\":\"ran\"}\n"))["ran"]);
  }
  return blocks;
}

}  // namespace scrutineer::simulation

#include "checks/protocols/raft/subject.h"

namespace scrutineer::raft {
namespace {

struct Examples {
  std::string_view command;
  std::string_view lines;
};

constexpr Examples all_examples[] = {
    {"", R"(
  scrutineer init go ./election                     draft an adapter for your Go package
  scrutineer sweep --go ./election                  find a bug in it
  scrutineer sweep --python adapter.py              the same for Python; see help init
  scrutineer sweep --node ./my-node                 the same in any language
  scrutineer show                                   read the last finding again
  scrutineer replay --go ./election                 does the changed code still take these steps?
  scrutineer sweep --go ./election --write-suite gate.toml
  scrutineer suite gate.toml                        check the proved bounds again, in CI
  scrutineer check                                  a model: correct Raft, 3 servers, 2 terms
  scrutineer check split-brain                      a model with a bug: two leaders in 2 steps
  scrutineer list variants
  scrutineer help check                             the options of a command)"},
    {"sweep", R"(
  scrutineer sweep --go ./election                  your Go package, after init go
  scrutineer sweep --python adapter.py              your Python, after init python
  scrutineer sweep --node ./my-node                 a node program in any language
  scrutineer sweep --go ./election --time-limit 10m --write-suite gate.toml
  scrutineer sweep split-brain --trace found.json   a built-in model)"},
    {"check", R"(
  scrutineer check --go ./election --servers 3      your Go package
  scrutineer check --node ./my-node --set max_crashes=1    your code in any language
  scrutineer check write-up-fix --max-term 3        the proposed fix, with one more term
  scrutineer check raft --property single_leader    what correct Raft does not promise
  scrutineer check raft --holds 'a.role ~= "leader" or b.role ~= "leader"'
  scrutineer check raft --set max_crashes=1 --set network=at-most-once
  scrutineer check my.toml --json result.json --time-limit 10m
  scrutineer check my-election.lua                  rules of your own: scrutineer help init
  scrutineer check raft --servers 5 --max-term 4 --estimate    how long would it take?
  scrutineer check raft --servers 5 --checkpoint job    to continue: scrutineer resume job)"},
    {"explore", R"(
  scrutineer explore raft --servers 2
  scrutineer check write-up-fix --trace fix.json --quiet
  scrutineer explore fix.json
  scrutineer explore --start fix.json --at 3 --set max_crashes=1
  printf 'timeout n1\ntimeout n2\nproperties\nsave two.json\n' | scrutineer explore split-brain)"},
    {"possible", R"(
  scrutineer possible raft                          is there always a way to a leader?
  scrutineer possible raft --set max_crashes=1 --set max_cuts=1 --max-term 3
  scrutineer possible raft --set max_crashes=1 --no-repairs
  scrutineer possible raft --within 10              is a leader always within 10 steps?
  scrutineer possible my-election.lua --reaches 'a.leads and a.up')"},
    {"settle", R"(
  scrutineer settle raft --set max_crashes=1
  scrutineer settle raft --set cut=links --set max_cuts=2    two links fail for good
  scrutineer settle raft --set cut=links --set max_cuts=2 --set pre_vote=true
  scrutineer settle raft --set cut=links --set max_cuts=2 --again    is a leader ever elected again?
  scrutineer settle raft --fairness fast,timers,heartbeats   and without luck?
  scrutineer settle raft --again --fairness delivery,timers  messages take any time: a duel
  scrutineer settle raft --again --fairness delivery,quiet   what ends the duel)"},
    {"grow", R"(
  scrutineer grow raft                                servers and terms, for a minute
  scrutineer grow raft --by servers,max_term,max_crashes --time-limit 10m
  scrutineer grow raft --set max_entries=1 --plot growth.svg)"},
    {"init", R"(
  scrutineer init go ./election                     draft an adapter for your Go package
  scrutineer init python election.py                draft an adapter for your Python
  scrutineer init node --language c --into my-node  an adapter to finish by hand
  scrutineer init > my-election.lua                 a short model to start from
  scrutineer init raft > my-raft.lua                a model of Raft, to edit
  scrutineer check my-election.lua)"},
    {"replay", R"(
  scrutineer replay --go ./election                 run the last finding on your changed code
  scrutineer check write-up-fix --trace fix.json --quiet
  scrutineer replay fix.json
  scrutineer check split-brain --json result.json
  scrutineer replay result.json --property leader_elected)"},
    {"show", R"(
  scrutineer show                                   the last finding of a sweep
  scrutineer check write-up-fix --trace fix.json --quiet
  scrutineer show fix.json --full
  scrutineer show fix.json --server n1,n2 --from 3
  scrutineer show fix.json --outlook
  scrutineer show fix.json --format markdown
  scrutineer show fix.json --format itf --output fix.itf.json
  scrutineer list formats)"},
    {"simulate", R"(
  scrutineer simulate raft --servers 7 --max-term 4 --walks 2000
  scrutineer simulate write-up-fix --servers 5 --max-term 4 --seed 7
  scrutineer simulate forget-vote --set servers=5 --seed 1 --trace found.json
  scrutineer simulate --start found.json --at 4              each walk begins after its step 4
  scrutineer replay found.json)"},
    {"why-not", R"(
  scrutineer check write-up-fix --trace fix.json --quiet
  scrutineer why-not fix.json --step 2 'ReceiveVote(t1 n2>n1 granted)'
  scrutineer why-not fix.json --step 4 timeout n1
  scrutineer why-not fix.json --step 0 ReceiveRequestVote t1 'n1>n2')"},
    {"suite", R"(
  scrutineer suite gate.toml                        a file that sweep --write-suite wrote
  scrutineer suite examples/suites/raft.toml
  scrutineer suite gate.toml --deadline 10m --strict --junit junit.xml
  scrutineer suite gate.toml --only 'split-brain/*' --html report)"},
    {"audit", R"(
  scrutineer audit n1.log n2.log n3.log.gz
  scrutineer audit examples/logs/paused-leader/*.log --from 04:27:39
  scrutineer audit examples/logs/lost-disk/*.log --json -
  journalctl -u etcd -o cat | scrutineer audit -)"},
};

}  // namespace

std::string_view examples_of(std::string_view command) {
  for (const Examples& one : all_examples) {
    if (one.command == command) return one.lines;
  }
  return {};
}

}  // namespace scrutineer::raft

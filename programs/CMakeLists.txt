# The target decides how much a file is optimised: see "the library" in ../CMakeLists.txt.

target_sources(scrutineer_nodes PRIVATE
  cache/answers.cpp cache/batches.cpp cache/coverage.cpp cache/itineraries.cpp
  cache/process_pool.cpp cache/program.cpp cache/refusals.cpp cache/store_writes.cpp
  cache/tokens.cpp cache/transitions.cpp
  checked_program.cpp program_settings.cpp
  clients/history.cpp clients/waiting_clients.cpp
  directed/directed_hunt.cpp directed/director.cpp directed/script.cpp
  properties/property_list.cpp properties/view_properties.cpp
  rules/announcements.cpp rules/ballots.cpp rules/calls.cpp rules/client_rules.cpp
  rules/first_walks.cpp
  rules/handler_calls.cpp rules/outcomes.cpp rules/rules.cpp rules/service.cpp
  rules/view_fields.cpp rules/vocabulary.cpp
  spot_checks/spot_checks.cpp spot_checks/spot_plan.cpp spot_checks/transition_graph.cpp
  traces/blame.cpp traces/client_story.cpp traces/input_words.cpp traces/lease_story.cpp
  traces/grants.cpp traces/lease_timeline.cpp traces/old_leader.cpp
  traces/socket_story.cpp traces/tick_story.cpp
  traces/recording.cpp traces/separate_clusters.cpp traces/story.cpp
  wire/child.cpp wire/definitions.cpp wire/json_text.cpp wire/members.cpp wire/overtime.cpp wire/plain_text.cpp
  wire/replies.cpp wire/request.cpp wire/sites.cpp wire/sorted_text.cpp
  wire/spawn.cpp wire/wire.cpp)

target_sources(scrutineer_stores PRIVATE
  stores/first_bytes.cpp stores/http.cpp stores/party.cpp stores/private_server.cpp
  stores/protobuf.cpp stores/store_list.cpp stores/websocket.cpp)

target_sources(scrutineer_kubernetes PRIVATE
  stores/kubernetes/calls.cpp stores/kubernetes/encoding.cpp stores/kubernetes/history.cpp
  stores/kubernetes/objects.cpp stores/kubernetes/patches.cpp stores/kubernetes/provider.cpp
  stores/kubernetes/resources.cpp stores/kubernetes/selector.cpp stores/kubernetes/server.cpp
  stores/kubernetes/manifests.cpp stores/kubernetes/validation.cpp)

target_sources(scrutineer_postgres PRIVATE
  stores/postgres/connection.cpp stores/postgres/contents.cpp stores/postgres/database.cpp stores/postgres/engine.cpp
  stores/postgres/failures.cpp stores/postgres/journal.cpp stores/postgres/labels.cpp stores/postgres/migrations.cpp
  stores/postgres/observation.cpp stores/postgres/provider.cpp stores/postgres/replay.cpp stores/postgres/schemas.cpp
  stores/postgres/scripts.cpp stores/postgres/server.cpp stores/postgres/stalls.cpp stores/postgres/statements.cpp
  stores/postgres/step.cpp stores/postgres/ties.cpp stores/postgres/values.cpp stores/postgres/views.cpp
  stores/postgres/backend.cpp stores/postgres/protocol.cpp stores/postgres/relay.cpp stores/postgres/simulation.cpp)

target_sources(scrutineer_redis PRIVATE
  stores/redis/calls.cpp stores/redis/comparisons.cpp stores/redis/keyspace.cpp
  stores/redis/provider.cpp stores/redis/refusals.cpp stores/redis/resp.cpp stores/redis/server.cpp
  stores/redis/sessions.cpp)

target_sources(scrutineer_etcd PRIVATE
  stores/etcd/data.cpp stores/etcd/keys.cpp stores/etcd/messages.cpp stores/etcd/provider.cpp
  stores/etcd/search_calls.cpp stores/etcd/tree.cpp)

target_sources(scrutineer_zookeeper PRIVATE
  stores/zookeeper/provider.cpp stores/zookeeper/requests.cpp stores/zookeeper/server.cpp
  stores/zookeeper/tree.cpp stores/zookeeper/watches.cpp)

target_sources(scrutineer_simulation PRIVATE
  recovery/program_nodes.cpp
  simulation/cluster/connections.cpp simulation/cluster/socket_steps.cpp
  simulation/findings/socket_shrinking.cpp simulation/runs/socket_driver.cpp
  simulation/runs/socket_faults.cpp simulation/runs/figures.cpp simulation/runs/worst_case.cpp
  simulation/runs/call_sites.cpp simulation/runs/rare_events.cpp simulation/runs/stops.cpp
  simulation/runs/warnings.cpp
  simulation/cluster/overlap_watch.cpp simulation/cluster/stop_watch.cpp
  simulation/cluster/cluster.cpp simulation/cluster/processes.cpp
  simulation/cluster/property_watch.cpp simulation/cluster/reply.cpp
  simulation/cluster/requests.cpp simulation/cluster/setup.cpp simulation/cluster/spins.cpp
  simulation/findings/recording.cpp
  simulation/findings/script.cpp simulation/findings/setback_story.cpp
  simulation/findings/setbacks.cpp simulation/findings/shrinking.cpp
  simulation/findings/tracing.cpp simulation/findings/violations.cpp
  simulation/findings/walks.cpp simulation/findings/wrong_reads.cpp simulation/runs/baseline.cpp
  simulation/runs/conditions.cpp simulation/runs/driver.cpp simulation/runs/idle_leader.cpp
  simulation/runs/last_reads.cpp simulation/runs/lease_driver.cpp
  simulation/runs/mutual_waits.cpp simulation/runs/peer_driver.cpp simulation/runs/peer_faults.cpp
  simulation/runs/recovery.cpp simulation/runs/run.cpp simulation/runs/workload.cpp
  simulation/simulator.cpp
  adapter/guesses.cpp adapter/trial.cpp)

target_sources(scrutineer_words PRIVATE
  confinement/confinement.cpp confinement/culprit.cpp confinement/held_call.cpp
  confinement/limits.cpp
  subject/basis.cpp subject/first_exchanges.cpp subject/program_subject.cpp subject/remarks.cpp
  subject/whole_clients.cpp
  sweep/condition_margins.cpp sweep/estimates.cpp sweep/known_violations.cpp
  sweep/lease_searches.cpp sweep/lease_sweep.cpp sweep/linger_margin.cpp
  sweep/margin_estimator.cpp sweep/margin_section.cpp sweep/margins.cpp
  sweep/program_offer.cpp sweep/time_axes.cpp
  traces/departure.cpp traces/phrases.cpp)

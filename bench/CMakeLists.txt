# Benchmarks: built with -DSCRUTINEER_BENCH=ON, never timed by a test; one keeps them alive.
find_package(benchmark REQUIRED)
add_executable(scrutineer_bench parts_bench.cpp)
target_link_libraries(scrutineer_bench PRIVATE
  scrutineer_library scrutineer_warnings benchmark::benchmark benchmark::benchmark_main)
if(SCRUTINEER_TESTS)
  add_test(NAME bench COMMAND scrutineer_bench --benchmark_min_time=0.001)
  set_tests_properties(bench PROPERTIES LABELS "long;slow" TIMEOUT 300)
endif()

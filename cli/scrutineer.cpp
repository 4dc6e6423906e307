#include "cli/scrutineer.h"

#include <filesystem>
#include <iostream>
#include <utility>

#include "checks/protocols/kit_subject.h"
#include "checks/protocols/own_subject.h"
#include "checks/subject/exit_status.h"
#include "cli/files/protocols.h"
#include "cli/run.h"

namespace scrutineer {

namespace {

int run_with(int argc, char** argv, const std::function<std::unique_ptr<const Subject>()>& make) {
  try {
    static const std::unique_ptr<const Subject> only = make();
    cli::offer(*only, std::filesystem::path(argc > 0 ? argv[0] : "").filename().string());
  } catch (const std::exception& error) {  // of the author's functions
    std::cerr << "scrutineer: the protocol is not complete: " << error.what() << std::endl;
    return exit_internal_error;
  }
  return cli::run(argc, argv);
}

}  // namespace

int run(int argc, char** argv, ServedProtocol protocol) {
  return run_with(argc, argv,
                  [&] { return std::make_unique<served::KitSubject>(std::move(protocol)); });
}
int run(int argc, char** argv, OwnDescription model) {
  return run_with(argc, argv, [&] { return own::make_subject(std::move(model)); });
}

}  // namespace scrutineer

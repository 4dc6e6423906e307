// Reads the objects that exist from the start out of the user's files, as `kubectl apply` would.
#pragma once

#include <filesystem>

#include "programs/stores/kubernetes/resources.h"

namespace scrutineer::stores::kubernetes {

struct Manifest {
  std::string file;  // Errors name it.
  json object;
};

/// `paths` lists files and folders, which begin at `folder`. In the result the definitions of
/// custom resources come first, and have no schemas. Each custom object has its schema's defaults
/// instead. Throws kit::Refusal.
[[nodiscard]] std::vector<Manifest> read_manifests(const std::filesystem::path& folder,
                                                   const json& paths);

}  // namespace scrutineer::stores::kubernetes

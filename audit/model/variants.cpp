#include "audit/model/variants.h"

#include "model/raft/setting_table.h"
#include "model/raft/variants.h"

namespace scrutineer::audit {

std::vector<std::string_view> model_variants() {
  std::vector<std::string_view> names;
  for (const auto& family : {raft::variants(), raft::full_variants()}) {
    for (const raft::Variant& one : family) names.push_back(one.name);
  }
  return names;
}

ModelRules rules_of(std::string_view variant) {
  for (const auto& family : {raft::variants(), raft::full_variants()}) {
    for (const raft::Variant& one : family) {
      if (one.name == variant) return {std::string(variant), one.settings};
    }
  }
  return {};
}

ModelRules rules_from(std::string_view variant, const Settings& settings) {
  return {std::string(variant), raft::settings_of(moved_to(raft::plain_table(), settings))};
}

}  // namespace scrutineer::audit

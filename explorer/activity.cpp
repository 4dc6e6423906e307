#include "explorer/activity.h"

#include <mutex>
#include <utility>
#include <vector>

namespace scrutineer {
namespace {

std::mutex activities_mutex;
std::vector<const Activity*> activities;

}  // namespace

Activity::Activity(std::function<std::string()> text) : text_(std::move(text)) {
  const std::lock_guard lock(activities_mutex);
  activities.push_back(this);
}

Activity::~Activity() {
  const std::lock_guard lock(activities_mutex);
  std::erase(activities, this);
}

std::string Activity::current() {
  const std::lock_guard lock(activities_mutex);
  return activities.empty() ? "" : activities.back()->text_();
}

}  // namespace scrutineer

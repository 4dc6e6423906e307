#include "explorer/checkpoint/checkpoint.h"

#include <algorithm>
#include <filesystem>
#include <new>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "model/version.h"

namespace scrutineer {
namespace {

namespace fs = std::filesystem;

constexpr const char* manifest_name = "checkpoint.json";
constexpr const char* loss = "its files were deleted or replaced";
// It has a few numbers for each level and each property.
constexpr std::uint64_t manifest_bytes_max = std::uint64_t{64} << 20U;

std::string numbered(const char* name, std::size_t rank) {
  return rank == 0 ? name : fmt::format("{}.{}", name, rank);
}
std::string states_name(bool is_second, std::size_t file) {
  return numbered(is_second ? "states-b" : "states", file);
}
// Each rank has a lock: one may outlive the first rank of its job for a while.
std::string lock_name(std::size_t rank) { return numbered("lock", rank); }

std::string text_of(const std::system_error& error) { return error.code().message(); }

// What a process that was killed at its very beginning may have left.
bool is_leftover(const std::string& name) {
  return name == lock_name(0) || name == std::string(manifest_name) + ".tmp";
}

CheckpointError refusal(const std::string& folder, const std::string& reason) {
  return CheckpointError(fmt::format("{} cannot be written to: {}", folder, reason));
}

void make_if_missing(const std::string& folder) {
  std::error_code error;
  const fs::file_status status = fs::status(folder, error);
  if (status.type() == fs::file_type::not_found) {
    error.clear();
    if (fs::create_directory(folder, error) || !error) return;
    throw CheckpointError(fmt::format("{} cannot be created: {}", folder, error.message()));
  }
  if (fs::is_directory(status)) return;
  throw CheckpointError(fmt::format("{} is not a folder; accepted: a new or empty one", folder));
}

HeldFolder held(const std::string& folder) {
  try {
    return HeldFolder(folder);
  } catch (const std::system_error& error) {
    throw CheckpointError(fmt::format("{} cannot be read: {}", folder, text_of(error)));
  }
}

void require_empty(const HeldFolder& folder) {
  if (folder.has(manifest_name)) {
    throw CheckpointError(fmt::format(
        "{} holds a checkpoint already; resume it, or choose another folder", folder.path()));
  }
  for (const std::string& name : folder.names()) {
    if (is_leftover(name)) continue;
    throw CheckpointError(fmt::format(
        "{} is neither a checkpoint nor empty: it contains {}; accepted: a new or empty folder",
        folder.path(), name));
  }
}

DurableFile locked(const HeldFolder& folder, const std::string& name) {
  try {
    DurableFile lock(name, DurableFile::Mode::write, folder.descriptor());
    if (lock.lock()) return lock;
  } catch (const std::system_error& error) {
    throw refusal(folder.path(), text_of(error));
  } catch (const UnfitFile& error) {
    throw refusal(folder.path(), fmt::format("{} {}", name, error.what()));
  }
  throw CheckpointError(
      fmt::format("{} is in use by another process; wait until it ends, or choose another folder",
                  folder.path()));
}

}  // namespace

bool is_checkpoint(const std::string& folder) {
  std::error_code unknown;  // then it is none
  return fs::exists(fs::path(folder) / manifest_name, unknown);
}

Checkpoint::Checkpoint(HeldFolder folder, Ranks& ranks)
    : folder_(std::move(folder)), ranks_(&ranks), lock_(locked(folder_, lock_name(ranks.rank()))) {}

// The first rank begins or opens the folder. Then the others join it.
void Checkpoint::admit_others() { (void)ranks_->gather(manifest_text(manifest_)); }

Checkpoint Checkpoint::join(const std::string& path, Ranks& ranks) {
  const std::string manifest = ranks.gather("").front();
  // NFS may remember that there was no such folder, until the one above it is opened again.
  std::error_code unknown;
  (void)fs::is_empty((fs::path(path) / "..").lexically_normal(), unknown);
  if (is_checkpoint(path)) {
    Checkpoint checkpoint(held(path), ranks);
    checkpoint.read_manifest();
    if (manifest_text(checkpoint.manifest_) == manifest) {
      checkpoint.open_states();
      return checkpoint;
    }
  }
  throw CheckpointError(fmt::format(
      "{} is not the folder that rank 0 uses; accepted: one on a file system that all ranks share",
      path));
}

Checkpoint Checkpoint::begin(const std::string& path, const std::string& subject, Ranks& ranks) {
  if (!ranks.is_first()) return join(path, ranks);
  make_if_missing(path);
  HeldFolder folder = held(path);
  require_empty(folder);
  Checkpoint checkpoint(std::move(folder), ranks);
  require_empty(checkpoint.folder_);  // again: it was not locked
  checkpoint.manifest_.version = version;
  checkpoint.manifest_.subject = subject;
  try {
    checkpoint.folder_.replace(manifest_name, manifest_text(checkpoint.manifest_));
    checkpoint.folder_.sync();
  } catch (const std::system_error& error) {
    throw refusal(path, text_of(error));
  }
  checkpoint.admit_others();
  return checkpoint;
}

Checkpoint Checkpoint::open(const std::string& path, Ranks& ranks) {
  if (!ranks.is_first()) return join(path, ranks);
  if (!is_checkpoint(path)) {
    throw CheckpointError(
        fmt::format("{} holds no checkpoint; accepted: a folder that a check was given for its "
                    "checkpoints",
                    path));
  }
  Checkpoint checkpoint(held(path), ranks);
  checkpoint.read_manifest();
  checkpoint.open_states();
  checkpoint.admit_others();
  return checkpoint;
}

void Checkpoint::open_states() {
  const std::size_t files = manifest_.states_checksums.size();
  for (std::size_t file = ranks_->rank(); file < files; file += ranks_->count()) {
    try {
      const std::uint64_t size = states(file).file.size();
      const std::uint64_t counted = counted_bytes(manifest_, file);
      if (size < counted)
        throw damage(fmt::format("it has only {} of {} bytes", size, counted), file);
    } catch (const std::system_error& error) {
      throw unreadable(file, error);
    }
  }
}

void Checkpoint::forget_states() {
  states_.clear();
  manifest_.position.reset();
  manifest_.states_bytes = 0;
  manifest_.states_checksums.clear();
  manifest_.stretches.clear();
}

void Checkpoint::begin_again() {
  if (position()) manifest_.has_second_name = !manifest_.has_second_name;
  manifest_.is_complete = false;
  manifest_.learned.clear();
  forget_states();
}

void Checkpoint::read_manifest() {
  const std::string path = manifest_path();
  const auto unfit = [&](const char* reason) {
    return CheckpointError(fmt::format("{} {}; start again with another folder", path, reason));
  };
  try {
    manifest_ =
        manifest_of(read_whole_file(manifest_name, manifest_bytes_max, folder_.descriptor()));
  } catch (const ManifestError& error) {
    throw unfit(error.what());
  } catch (const UnfitFile& error) {
    throw unfit(error.what());
  } catch (const std::system_error& error) {
    throw CheckpointError(fmt::format("{} cannot be read: {}", path, text_of(error)));
  }
}

CheckpointError Checkpoint::damage(const std::string& reason, std::size_t file) const {
  return CheckpointError(fmt::format("{}/{} is damaged: {}; start again with another folder",
                                     folder(), states_name(manifest_.has_second_name, file),
                                     reason));
}

CheckpointError Checkpoint::unreadable(std::size_t file, const std::system_error& error) const {
  return CheckpointError(fmt::format("{}/{} cannot be read: {}", folder(),
                                     states_name(manifest_.has_second_name, file), text_of(error)));
}

Checkpoint::StatesFile& Checkpoint::states(std::size_t file) {
  if (const auto open = states_.find(file); open != states_.end()) return open->second;
  // What is to be read is there; a file made here would only look like it.
  const std::string name = states_name(manifest_.has_second_name, file);
  if (counted_bytes(manifest_, file) > 0 && !folder_.has(name)) throw damage("it is missing", file);
  try {
    StatesFile opened{DurableFile(name, DurableFile::Mode::write, descriptor())};
    return states_.emplace(file, std::move(opened)).first->second;
  } catch (const UnfitFile& error) {
    throw damage(fmt::format("it {}", error.what()), file);
  }
}

std::vector<SlabRange> Checkpoint::slabs(std::uint64_t from, std::uint64_t to) const {
  std::vector<SlabRange> all = written_slabs(manifest_, from, to);
  for (SlabRange& slab : all) slab.rank %= ranks_->count();
  return all;
}

Bytes Checkpoint::read_bytes(std::size_t file, std::uint64_t place, std::size_t size) {
  Bytes bytes;
  try {
    if (states(file).file.read(place, {bytes.extend(size), size}) == size) return bytes;
  } catch (const std::system_error& error) {
    throw unreadable(file, error);
  }
  throw damage("it ends early", file);
}

Bytes Checkpoint::read(const SlabRange& slab) {
  const std::size_t file = written_slabs(manifest_, slab.from, slab.to).front().rank;
  return read_bytes(file, counted_bytes(manifest_, file, slab.from),
                    (slab.to - slab.from) * position()->record_bytes);
}

// A pass of its own: rules and properties must never see a damaged state.
void Checkpoint::require_intact() {
  constexpr std::uint64_t piece = std::uint64_t{1} << 20U;
  for (auto& [file, one] : states_) {
    const std::uint64_t size = counted_bytes(manifest_, file);
    for (std::uint64_t place = 0; place < size; place += piece)
      one.sum.add(read_bytes(file, place, std::min(piece, size - place)).view());
    if (one.sum.value() != manifest_.states_checksums[file])
      throw damage("its checksum does not match", file);
  }
  (void)ranks_->gather("");  // nobody goes on while another rank may still find damage
}

// Returns the size of this rank's file, and sets its checksum.
std::uint64_t Checkpoint::append(const std::function<void(const Sink&)>& records,
                                 FileChecksum& sum) {
  DurableFile& file = states(ranks_->rank()).file;
  sum = states(ranks_->rank()).sum;
  std::uint64_t size = counted_bytes(manifest_, ranks_->rank());
  file.truncate(size);  // what a write that was cut off has left
  std::vector<char> buffer;
  constexpr std::size_t buffer_bytes = std::size_t{1} << 20U;
  buffer.reserve(buffer_bytes);
  const auto flush = [&] {
    file.write(size, buffer);
    sum.add(buffer);
    size += buffer.size();
    buffer.clear();
  };
  records([&](std::span<const char> bytes) {
    while (!bytes.empty()) {
      const auto part = bytes.first(std::min(bytes.size(), buffer_bytes - buffer.size()));
      buffer.insert(buffer.end(), part.begin(), part.end());
      bytes = bytes.subspan(part.size());
      if (buffer.size() == buffer_bytes) flush();
    }
  });
  flush();
  file.sync();
  return size;
}

// Returns whether the new one is there. After a failure it may be, and not yet surely on the disk.
// Either is whole, and `manifest_` is the one that is there.
bool Checkpoint::replace_manifest(CheckpointManifest next) {
  next.version = version;
  bool is_replaced = false;
  attempt([&] {
    if (!ranks_->is_first()) return;
    folder_.replace(manifest_name, manifest_text(next));
    is_replaced = true;
    folder_.sync();
    for (std::size_t file = 0; folder_.remove(states_name(!next.has_second_name, file));) ++file;
  });
  if (!ranks_->any(is_replaced)) return false;
  manifest_ = std::move(next);
  return true;
}

// Whether the names in the folder are still those of the open files: else they were deleted, and
// what is there now is somebody else's.
bool Checkpoint::is_own() const {
  return lock_.is_named(lock_name(ranks_->rank()), descriptor()) &&
         std::all_of(states_.begin(), states_.end(), [&](const auto& one) {
           return one.second.file.is_named(states_name(manifest_.has_second_name, one.first),
                                           descriptor());
         });
}

// Takes a step on all ranks, unless one before it has failed. A failure of any is that of all.
void Checkpoint::attempt(const std::function<void()>& step) {
  if (!failure_.empty()) return;
  try {
    if (!is_own()) throw std::runtime_error(loss);
    step();
  } catch (const std::runtime_error& error) {  // of the system, or of the log's own file
    failure_ = error.what();
  } catch (const std::bad_alloc&) {
    failure_ = "memory ran out";
  }
  if (ranks_->is_alone()) return;
  const std::vector<std::string> failures = ranks_->gather(failure_);
  for (std::size_t r = failures.size(); r-- > 0;) {
    if (!failures[r].empty()) failure_ = fmt::format("{}: {}", ranks_->name_of(r), failures[r]);
  }
}

// Returns whether all steps succeeded.
bool Checkpoint::end_attempts() {
  is_lost_ = ranks_->any(!is_own() || (ranks_->is_first() && !folder_.has(manifest_name)));
  if (is_lost_) {
    failure_ = loss;
    forget_states();  // where some are left, the next one is written from the beginning
  }
  if (failure_.empty()) return true;
  try {
    // What is left on a disk that is full is somebody else's need.
    for (auto& [number, one] : states_) one.file.truncate(counted_bytes(manifest_, number));
  } catch (const std::system_error&) {
    // The next write will; until then the bytes do not count.
  }
  return false;
}

bool Checkpoint::write(const SearchPosition& position,
                       const std::function<void(const Sink&)>& records) {
  failure_.clear();
  CheckpointManifest next = manifest_;
  next.is_complete = false;
  next.position = position;
  next.states_bytes = position.states() * position.record_bytes;
  if (!next.stretches.empty() && next.stretches.back().ranks == ranks_->count())
    next.stretches.pop_back();
  next.stretches.push_back({position.states(), ranks_->count()});
  FileChecksum sum;
  attempt([&] {
    if (append(records, sum) == counted_bytes(next, ranks_->rank())) return;
    throw std::logic_error("a checkpoint does not have the expected number of states");
  });
  const auto sums = ranks_->joined<std::uint64_t>({sum.value()});
  next.states_checksums.resize(std::max(next.states_checksums.size(), sums.size()));
  std::copy(sums.begin(), sums.end(), next.states_checksums.begin());
  if (replace_manifest(std::move(next))) states(ranks_->rank()).sum = sum;
  return end_attempts();
}

bool Checkpoint::complete() {
  failure_.clear();
  CheckpointManifest next = manifest_;
  next.is_complete = true;
  (void)replace_manifest(std::move(next));
  return end_attempts();
}

}  // namespace scrutineer

#include "cli/system/running_program.h"

#include <elf.h>
#include <link.h>
#include <linux/magic.h>
#include <malloc.h>
#include <sys/resource.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <limits>
#include <span>

#include <fmt/format.h>

#include "explorer/base/workers.h"
#include "model/version.h"

namespace scrutineer::cli {
namespace {

constexpr std::uint64_t unlimited = std::numeric_limits<std::uint64_t>::max();

std::uint64_t physical_bytes() {
  const long pages = sysconf(_SC_PHYS_PAGES);
  const long page = sysconf(_SC_PAGESIZE);
  if (pages <= 0 || page <= 0) return unlimited;
  return static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page);
}

// What a limit on the address space leaves to a search; `unlimited` without such a limit.
std::uint64_t address_space_bytes(unsigned threads) {
  rlimit limit{};
  if (getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return unlimited;
  mallopt(M_ARENA_MAX, 1);
  constexpr std::uint64_t mebibyte = std::uint64_t{1} << 20U;
  std::uint64_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages;
  const long page = sysconf(_SC_PAGESIZE);
  // A thread's stack is 8 MiB, and it allocates a little for itself.
  const std::uint64_t taken = pages * static_cast<std::uint64_t>(page) + 10 * mebibyte * threads;
  const std::uint64_t left = limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur, taken);
  return std::max(left / 4 * 3, mebibyte);
}

}  // namespace

std::uint64_t peak_memory_bytes() {
  rusage usage{};
  if (getrusage(RUSAGE_SELF, &usage) != 0) return 0;
  return static_cast<std::uint64_t>(usage.ru_maxrss) * 1024;  // Linux counts in KiB
}

std::optional<std::uint64_t> default_memory_limit(unsigned threads, unsigned processes) {
  if (threads == 0) threads = default_threads(processes);
  const std::uint64_t shared = std::min(physical_bytes(), control_group_limits().memory_bytes);
  const std::uint64_t least =
      std::min(shared == unlimited ? shared : shared / processes, address_space_bytes(threads));
  if (least == unlimited) return std::nullopt;
  return least / 10 * 9;
}

std::string default_level_folder() {
  const char* const preferred = std::getenv("TMPDIR");
  if (preferred != nullptr && *preferred != '\0') return preferred;
  struct statfs system{};
  return statfs("/tmp", &system) == 0 && system.f_type == TMPFS_MAGIC ? "/var/tmp" : "/tmp";
}

namespace {

using Bytes = std::span<const unsigned char>;

// The build ID among the notes of a segment (`man 5 elf`): each has a head, a name and a
// description, the latter two padded.
Bytes build_id_among(Bytes notes, std::size_t alignment) {
  const auto padded = [&](std::size_t size) {
    return (size + alignment - 1) / alignment * alignment;
  };
  while (notes.size() > sizeof(ElfW(Nhdr))) {
    ElfW(Nhdr) head{};
    std::memcpy(&head, notes.data(), sizeof head);
    const std::size_t begin = padded(sizeof head + head.n_namesz);
    const std::size_t end = begin + head.n_descsz;
    if (end > notes.size()) break;
    const bool is_gnu = head.n_namesz == sizeof ELF_NOTE_GNU &&
                        std::memcmp(notes.data() + sizeof head, ELF_NOTE_GNU, head.n_namesz) == 0;
    if (is_gnu && head.n_type == NT_GNU_BUILD_ID) return notes.subspan(begin, head.n_descsz);
    notes = notes.subspan(std::min(padded(end), notes.size()));
  }
  return {};
}

// Called for each loaded object, the program itself being the first.
int take_build_id(dl_phdr_info* object, std::size_t /*size*/, void* result) {
  for (const ElfW(Phdr) & segment : std::span(object->dlpi_phdr, object->dlpi_phnum)) {
    if (segment.p_type != PT_NOTE) continue;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): an address is what the system gives
    const auto* const begin =
        reinterpret_cast<const unsigned char*>(object->dlpi_addr + segment.p_vaddr);
    const Bytes id = build_id_among({begin, segment.p_memsz}, segment.p_align == 8 ? 8 : 4);
    if (!id.empty()) *static_cast<Bytes*>(result) = id;
  }
  return 1;  // no further object
}

}  // namespace

std::string program_identity() {
  Bytes id;
  dl_iterate_phdr(take_build_id, &id);
  if (id.empty()) return "";
  constexpr std::size_t shown = 8;  // 64 bits tell builds apart
  std::string text = fmt::format("scrutineer {} ", version);
  for (const unsigned char byte : id.first(std::min(id.size(), shown))) {
    text += fmt::format("{:02x}", byte);
  }
  return text;
}

std::string identity_with(const Subject& protocol) {
  const std::string program = program_identity();
  return protocol.edition.empty()
             ? program
             : fmt::format("{} with {} {}", program, protocol.reference, protocol.edition);
}

}  // namespace scrutineer::cli

#include "cli/system/program_identity.h"

#include <elf.h>
#include <link.h>

#include <cstring>
#include <span>

#include <fmt/format.h>

#include "model/version.h"

namespace scrutineer::cli {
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

// Memory straight from the system: zero, and in huge pages where it is large.
//
// Huge pages save most of the address translations of random reads (1.2 to 1.6 times the speed on
// large tables), and most page faults, which the system serves one after another. The allocator
// would also keep what growing tables give back, in holes that nobody asks for again.
#pragma once

#include <sys/mman.h>

#include <cstddef>
#include <cstdint>
#include <new>

namespace scrutineer {

class MappedPages {
 public:
  static constexpr std::size_t huge = std::size_t{1} << 21U;

  /// Throws std::bad_alloc. REQUIRES: bytes > 0.
  explicit MappedPages(std::size_t bytes) : mapped_bytes_(bytes < huge ? bytes : bytes + huge) {
    // Small tables get all pages at once. One that is read before it is written would fault twice,
    // and interrupt the other processors the second time.
    const int when = bytes < huge ? MAP_POPULATE : MAP_NORESERVE;
    void* const place = mmap(nullptr, mapped_bytes_, PROT_READ | PROT_WRITE,
                             MAP_PRIVATE | MAP_ANONYMOUS | when, -1, 0);
    if (place == MAP_FAILED) throw std::bad_alloc();
    data_ = begin_ = static_cast<char*>(place);
    if (bytes < huge) return;
    data_ += (huge - reinterpret_cast<std::uintptr_t>(place) % huge) % huge;
    // A wish; without it all is well too. Not for the rest, which would take a huge page more.
    (void)madvise(data_, bytes / huge * huge, MADV_HUGEPAGE);
  }
  MappedPages(const MappedPages&) = delete;
  MappedPages& operator=(const MappedPages&) = delete;
  ~MappedPages() { munmap(begin_, mapped_bytes_); }

  [[nodiscard]] char* data() const { return data_; }

  /// The first `bytes` bytes are not needed any more; the system may have their memory back.
  void release_front(std::size_t bytes) {
    (void)madvise(data_, bytes / huge * huge, MADV_DONTNEED);
  }

 private:
  std::size_t mapped_bytes_;
  char* begin_;
  char* data_;
};

}  // namespace scrutineer

// Room for what a thread remembers, which costs a small search next to nothing.
#pragma once

#include <cstddef>
#include <cstdlib>
#include <memory>
#include <new>
#include <type_traits>

namespace scrutineer {

/// An array of values whose members are all zero at first. The system gives such memory out page by
/// page, so a small search, which uses few of them, pays for few.
template <class T, std::size_t Size>
class Zeroed {
 public:
  static_assert(std::is_trivially_copyable_v<T> && std::is_trivially_destructible_v<T>);

  Zeroed() : values_(static_cast<T*>(std::calloc(Size, sizeof(T))), std::free) {
    if (values_ == nullptr) throw std::bad_alloc();
  }
  [[nodiscard]] static constexpr std::size_t size() { return Size; }
  [[nodiscard]] T& operator[](std::size_t k) { return values_.get()[k]; }

 private:
  std::unique_ptr<T, void (*)(void*)> values_;
};

}  // namespace scrutineer

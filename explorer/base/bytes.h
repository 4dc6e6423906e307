// A growing row of bytes, for records of states and for messages between ranks.
//
// It differs from std::vector<char> in three ways that the search needs: new bytes are not cleared,
// a whole word may be read or written at its last byte, and a large one grows without a copy
// (realloc remaps its pages).
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <new>
#include <span>
#include <stdexcept>
#include <type_traits>
#include <utility>

namespace scrutineer {

[[nodiscard]] inline std::uint64_t word_at(const char* place) {
  std::uint64_t word = 0;
  std::memcpy(&word, place, sizeof word);
  return word;
}
inline void set_word_at(char* place, std::uint64_t word) { std::memcpy(place, &word, sizeof word); }

/// Functions that add bytes throw std::bad_alloc.
class Bytes {
 public:
  /// So many bytes after the end may be read and written. They have no meaning.
  static constexpr std::size_t slack = 16;

  Bytes() = default;
  Bytes(Bytes&& other) noexcept { *this = std::move(other); }
  Bytes& operator=(Bytes&& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    std::swap(capacity_, other.capacity_);
    return *this;
  }
  ~Bytes() { std::free(data_); }

  [[nodiscard]] char* data() { return data_; }
  [[nodiscard]] const char* data() const { return data_; }
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t capacity() const { return capacity_; }
  [[nodiscard]] std::span<const char> view() const { return {data_, size_}; }

  /// Adds `count` bytes of any value, and returns the first.
  __attribute__((always_inline)) char* extend(std::size_t count) {
    if (size_ + count + slack >= capacity_) [[unlikely]]
      grow(size_ + count + slack);
    return data_ + std::exchange(size_, size_ + count);
  }
  /// REQUIRES: size <= size().
  void cut_to(std::size_t size) { size_ = size; }
  /// Forgets the content; then as `extend`.
  char* reset(std::size_t count) {
    size_ = 0;
    return extend(count);
  }

  void append(std::span<const char> bytes) {
    if (!bytes.empty()) std::memcpy(extend(bytes.size()), bytes.data(), bytes.size());
  }
  /// For `ByteReader::take`.
  template <class T>
  void put(const T& value) {
    static_assert(std::is_trivially_copyable_v<T>);
    std::memcpy(extend(sizeof value), &value, sizeof value);
  }

 private:
  __attribute__((noinline)) void grow(std::size_t least) {
    const std::size_t capacity = least + size_ / 2 + 1;
    void* const data = std::realloc(data_, capacity);
    if (data == nullptr) throw std::bad_alloc();
    data_ = static_cast<char*>(data);
    capacity_ = capacity;
  }

  char* data_ = nullptr;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

/// Copies `bytes` bytes and up to `Bytes::slack` more, without the call that memcpy would be. The
/// two places must not overlap.
inline void copy_record(char* to, const char* from, std::size_t bytes) {
  std::memcpy(to, from, Bytes::slack);
  for (std::size_t k = Bytes::slack; k < bytes; k += Bytes::slack) {
    std::memcpy(to + k, from + k, Bytes::slack);
  }
}

/// Reads bytes, which must outlive it, from the front. Throws std::logic_error past their end.
class ByteReader {
 public:
  explicit ByteReader(const Bytes& bytes) : rest_(bytes.view()) {}

  [[nodiscard]] bool is_at_end() const { return rest_.empty(); }
  std::span<const char> take(std::size_t count) {
    if (count > rest_.size()) throw std::logic_error("a message between ranks ends early");
    return std::exchange(rest_, rest_.subspan(count)).first(count);
  }
  template <class T>
  T take() {
    T value;
    std::memcpy(&value, take(sizeof value).data(), sizeof value);
    return value;
  }

 private:
  std::span<const char> rest_;
};

}  // namespace scrutineer

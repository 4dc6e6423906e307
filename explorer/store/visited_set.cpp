#include "explorer/store/visited_set.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <mutex>
#include <numeric>

namespace scrutineer {
namespace {

constexpr std::uint64_t table_bytes(std::uint64_t lines) {
  return shard_count * lines * LineShape::line_bytes;
}
std::uint64_t slots_of(const LineShape& shape) { return shard_count * shape.lines * shape.slots; }

// Equal lots, but for the last one. Their images should fit a second-level cache.
std::vector<Lot> lots_of(std::span<const Records> runs, std::size_t count, std::size_t bytes) {
  const std::size_t each = std::clamp<std::size_t>(count / 32 + 1, 2048, 8192);
  std::vector<Lot> lots;
  for (Records run : runs) {
    while (run.count > 0) {
      if (lots.empty() || lots.back().count == each) lots.emplace_back();
      const std::size_t taken = std::min(run.count, each - lots.back().count);
      lots.back().runs.push_back({run.first, taken});
      lots.back().count += taken;
      run = {run.first + taken * bytes, run.count - taken};
    }
  }
  return lots;
}

Image* images_in(Bytes& bytes) { return reinterpret_cast<Image*>(bytes.data()); }

}  // namespace

VisitedSet::VisitedSet(const RecordForm& form, bool is_frugal)
    : record_bytes_(form.bytes), is_frugal_(is_frugal) {
  key_bits_ = static_cast<int>(64 * (form.significant.size() - 1)) +
              static_cast<int>(std::bit_width(form.significant.back()));
  constexpr int folded_bits = 56;  // about what a folded key has
  const int bits_max = is_frugal && !form.parts.empty() ? folded_bits : LineShape::key_bits_always;
  if (key_bits_ > bits_max) folding_.emplace(form);
}

std::uint64_t VisitedSet::bytes() const {
  std::uint64_t total = table_bytes(shape_.lines) + (folding_ ? folding_->bytes() : 0);
  for (const Sorted& lot : sorted_) total += lot.images.capacity();
  return total;
}

bool VisitedSet::insert(Workers& workers, std::span<const Records> runs, const Budget& budget,
                        Bytes& is_new) {
  std::size_t count = 0;
  for (const Records& run : runs) count += run.count;
  char* const answers = is_new.reset(count);
  if (count == 0) return true;
  const std::vector<Lot> lots = lots_of(runs, count, record_bytes_);
  if (folding_) {
    folding_->fold(workers, lots);
    key_bits_ = folding_->key_bits();
  }
  if (!make_room(workers, count, budget)) return false;
  sorted_.resize(std::max(sorted_.size(), lots.size()));
  workers.for_each_index(lots.size(), true, [&](std::size_t l) { sort(l, lots[l]); });
  workers.for_each_index(shard_count, lots.size() > 1,
                         [&](std::size_t s) { insert_shard(s, lots.size()); });
  workers.for_each_index(lots.size(), true, [&](std::size_t l) {
    char* const of_lot = answers + l * lots.front().count;
    const Image* const images = images_in(sorted_[l].images);
    for (std::size_t s = 0, k = 0; s < shard_count; ++s) {
      const char* answer = answered_[s].is_new.data() + answered_[s].begin[l];
      for (const std::size_t end = sorted_[l].begin[s + 1]; k < end; ++k) {
        of_lot[images[k].shard] = *answer++;
      }
    }
  });
  for (const Answered& shard : answered_) size_ += shard.added;
  return true;
}

void VisitedSet::sort(std::size_t number, const Lot& lot) {
  thread_local Bytes unsorted;
  unsorted.reset(lot.count * sizeof(Image));
  Image* const images = images_in(unsorted);
  std::array<std::size_t, shard_count + 1> next{};
  Sorted& sorted = sorted_[number];
  sorted.images.reset(unsorted.size());
  Image* const by_shard = images_in(sorted.images);
  Image* last = images;
  const auto add = [&](detail::Wide key) {
    // That place will be written at 64 points at once, which no processor fetches ahead.
    __builtin_prefetch(by_shard + (last - images), 1);
    *last = image_of(key);
    ++next[last++->shard + 1];
  };
  if (folding_) {
    for (std::size_t k = 0; k < lot.count; ++k) add(folding_->key_of(number, k));
  } else {
    const detail::Wide mask = (detail::Wide{1} << key_bits_) - 1;
    for (auto [record, count] : lot.runs) {
      for (; count > 0; --count, record += record_bytes_) {
        add((detail::Wide{word_at(record + 8)} << 64U | word_at(record)) & mask);
      }
    }
  }
  std::partial_sum(next.begin(), next.end(), next.begin());
  sorted.begin = next;
  for (std::uint32_t k = 0; images + k != last; ++k) {
    by_shard[next[images[k].shard]++] = {images[k].rest, images[k].address, k};
  }
}

// In one list, so that lines can be asked for ahead across the ends of lots.
void VisitedSet::insert_shard(std::size_t shard, std::size_t lots) {
  thread_local Bytes all;
  all.reset(0);
  Answered& answered = answered_[shard];
  answered.begin.resize(lots);
  std::size_t count = 0;
  for (std::size_t l = 0; l < lots; ++l) {
    const auto& [images, begin] = sorted_[l];
    const std::size_t more = begin[shard + 1] - begin[shard];
    all.append(images.view().subspan(begin[shard] * sizeof(Image), more * sizeof(Image)));
    answered.begin[l] = std::exchange(count, count + more);
  }
  char* const is_new = answered.is_new.reset(count);
  tables_[shard].insert({images_in(all), count}, is_new);
  answered.added = static_cast<std::uint64_t>(std::count(is_new, is_new + count, 1));
}

// The smallest with so many slots, or the largest that there is.
LineShape VisitedSet::shape_for(std::uint64_t slots) const {
  std::uint64_t too_few = 0;
  for (std::uint64_t step = LineShape::lines_max / 2; step > 0; step /= 2) {
    if (slots_of({too_few + step, key_bits_}) < slots) too_few += step;
  }
  return {too_few + 1, key_bits_};
}

bool VisitedSet::make_room(Workers& workers, std::uint64_t more, const Budget& budget) {
  // In percent. Fuller lines send more keys on. Few of the `more` are new, as a rule.
  const std::uint64_t load_max = is_frugal_ ? 90 : 86;
  const std::uint64_t least = std::max(size_ * 100 / load_max, (size_ + more) * 100 / 94);
  const std::uint64_t other_bytes = bytes() - table_bytes(shape_.lines);
  const auto is_affordable = [&](const LineShape& shape, std::uint64_t added) {
    return other_bytes + table_bytes(shape.lines) + added * budget.bytes_beside_each <=
           budget.bytes;
  };
  if (slots_of(shape_) >= least && LineShape(shape_.lines, key_bits_).slots == shape_.slots) {
    return is_affordable(shape_, more);
  }
  // Small tables grow in long steps, for speed; large ones in short steps, for memory.
  const std::uint64_t mebibytes = table_bytes(shape_.lines) >> 20U;
  std::uint64_t percent = mebibytes < 24 ? 300 : mebibytes < 64 ? 100 : mebibytes < 512 ? 45 : 25;
  if (is_frugal_ && mebibytes >= 8) percent = 20;
  if (slots_of(shape_) >= least) {  // only the keys have grown
    percent = std::max(percent / 4, slots_of(shape_) * 100 / least - 100);
  }
  for (; percent >= 4; percent = percent * 3 / 4) {
    const LineShape shape = shape_for(least + least * percent / 100);
    if (slots_of(shape) < least) break;
    if (!is_affordable(shape, std::max(more, size_ * percent / 100))) continue;
    grow_to(workers, shape);
    return true;
  }
  return false;
}

// The shards move in order, and the memory behind them goes back at once. So growth takes little
// more than the new tables.
void VisitedSet::grow_to(Workers& workers, const LineShape& shape) {
  auto pages = std::make_unique<MappedPages>(table_bytes(shape.lines));
  std::atomic<std::size_t> next{0};
  std::mutex releasing;
  std::uint64_t moved = 0;  // a bit for each shard
  static_assert(shard_count <= 64);
  workers.for_each_index(shard_count, size_ > 10'000, [&](std::size_t) {
    const std::size_t s = next++;
    LineTable bigger(shape, pages->data() + s * shape.lines * LineShape::line_bytes);
    bigger.take_all_of(tables_[s]);
    tables_[s] = std::move(bigger);
    if (table_bytes(shape_.lines) < MappedPages::huge) return;
    const std::lock_guard lock(releasing);
    moved |= std::uint64_t{1} << s;
    const auto front = static_cast<std::size_t>(std::countr_one(moved));
    pages_->release_front(front * shape_.lines * LineShape::line_bytes);
  });
  pages_ = std::move(pages);
  shape_ = shape;
}

}  // namespace scrutineer

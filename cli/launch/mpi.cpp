// The transport over MPI. No other file knows MPI.
//
// No call waits inside of MPI. Each one starts a transfer or looks how far the transfers are, under
// one lock. So any worker may send, and messages travel while the others expand states.
//
// MPI does not tell when a rank is gone, and a slow rank looks the same. So a thread of each rank
// sends a beat to the first rank, and the first rank to all. Twenty seconds of silence end the job.
// The thread counts its own ticks and reads no clock: a job that was suspended as a whole goes on.
//
// Rejected: Boost.MPI. Its strength is to turn objects into bytes, and messages are bytes already.
#include <malloc.h>
#include <mpi.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

#include "checks/subject/exit_status.h"
#include "cli/launch/job.h"
#include "cli/system/signals.h"

namespace scrutineer::cli {
namespace {

using namespace std::chrono_literals;

enum Tag : int { data_tag, beat_tag, last_beat_tag };

constexpr auto tick = 100ms;
constexpr int ticks_until_gone = 20s / tick;
// After a rank has died, mpirun sends SIGTERM to the others, and kills them a second later.
constexpr int ticks_until_named = 900ms / tick;

class MpiTransport final : public Transport {
 public:
  MpiTransport() {
    // Each round allocates its messages anew. Their memory is to stay with the process: to get it
    // from the system again and again took several percent of the time.
    mallopt(M_MMAP_THRESHOLD, 8 << 20);
    mallopt(M_TRIM_THRESHOLD, 64 << 20);
    int level = 0;
    require(MPI_Init_thread(nullptr, nullptr, MPI_THREAD_SERIALIZED, &level));
    if (level < MPI_THREAD_SERIALIZED) throw std::runtime_error("this MPI allows no threads");
    require(MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN));
    int rank = 0;
    int count = 0;
    require(MPI_Comm_rank(MPI_COMM_WORLD, &rank));
    require(MPI_Comm_size(MPI_COMM_WORLD, &count));
    rank_ = static_cast<std::size_t>(rank);
    peers_ = std::vector<Peer>(static_cast<std::size_t>(count));
    hosts_.resize(peers_.size());
    Host own{};
    int length = 0;
    require(MPI_Get_processor_name(own.name, &length));
    require(MPI_Allgather(&own, sizeof own, MPI_BYTE, hosts_.data(), sizeof own, MPI_BYTE,
                          MPI_COMM_WORLD));
    for (std::size_t r = 0; r < peers_.size(); ++r) peers_[r].is_watched = exchanges_beats(r);
    heart_ = std::thread([this] { beat(); });
  }

  ~MpiTransport() override {
    {
      const std::lock_guard lock(mutex_);
      send_beats(last_beat_tag);
      is_leaving_ = true;
    }
    wait_until([&] {
      has_left_ = sent_.empty() && std::ranges::none_of(peers_, &Peer::is_watched);
      return has_left_;
    });
    leaving_.notify_one();
    heart_.join();
    require(MPI_Finalize());
  }

  [[nodiscard]] std::size_t rank() const override { return rank_; }
  [[nodiscard]] std::size_t count() const override { return peers_.size(); }
  [[nodiscard]] std::string host(std::size_t rank) const override { return hosts_[rank].name; }

  void send(std::size_t to, Bytes message) override {
    if (message.size() > INT_MAX) throw std::length_error("a message between ranks exceeds 2 GiB");
    const std::lock_guard lock(mutex_);
    start(to, data_tag, std::move(message));
    look_after_transfers();
  }

  [[nodiscard]] Bytes receive(std::size_t from) override {
    std::deque<Transfer>& inbox = peers_[from].inbox;
    Bytes message;
    wait_until([&] {
      if (inbox.empty() || !is_done(inbox.front())) return false;
      message = std::move(inbox.front().message);
      inbox.pop_front();
      return true;
    });
    return message;
  }

 private:
  struct Host {
    char name[MPI_MAX_PROCESSOR_NAME];
  };
  struct Transfer {
    Bytes message;
    std::size_t peer;
    MPI_Request request = MPI_REQUEST_NULL;
  };
  struct Peer {
    std::deque<Transfer> inbox;
    bool is_watched = false;  // its beats are expected
    int silent_ticks = 0;
  };

  [[nodiscard]] bool exchanges_beats(std::size_t other) const {
    return (rank_ == 0) != (other == 0);
  }

  // A transfer that failed leaves nothing to go on with, in whatever thread.
  void require(int code) const {
    if (code == MPI_SUCCESS) return;
    char text[MPI_MAX_ERROR_STRING] = "";
    int length = 0;
    (void)MPI_Error_string(code, text, &length);
    std::fprintf(stderr, "scrutineer: incomplete: MPI failed on rank %zu: %s\n", rank_, text);
    std::_Exit(exit_incomplete);
  }
  void name_silent(std::size_t other) {
    if (std::exchange(has_named_, true)) return;
    std::fprintf(
        stderr,
        "scrutineer: incomplete: rank %zu (on %s) does not answer; the last checkpoint, if "
        "there is one, is intact\n",
        other, hosts_[other].name);
  }
  [[noreturn]] void give_up_on(std::size_t other) {
    name_silent(other);
    // Not MPI_Abort, which may wait for the rank that is gone. The launcher ends the other ranks,
    // or else they miss the beats of the first.
    std::_Exit(exit_incomplete);
  }

  // These four REQUIRE the lock.
  void start(std::size_t to, Tag tag, Bytes message) {
    Transfer& one = sent_.emplace_back(Transfer{std::move(message), to});
    const int code = MPI_Isend(one.message.data(), static_cast<int>(one.message.size()), MPI_BYTE,
                               static_cast<int>(to), tag, MPI_COMM_WORLD, &one.request);
    if (code != MPI_SUCCESS) give_up_on(to);
  }
  void send_beats(Tag tag) {
    for (std::size_t r = 0; r < count(); ++r) {
      if (exchanges_beats(r)) start(r, tag, {});
    }
  }
  bool is_done(Transfer& transfer) {
    int done = 0;
    if (MPI_Test(&transfer.request, &done, MPI_STATUS_IGNORE) != MPI_SUCCESS)
      give_up_on(transfer.peer);
    return done != 0;
  }
  void look_after_transfers() {
    while (!sent_.empty() && is_done(sent_.front())) sent_.pop_front();
    // A probe that finds nothing may have fetched something for the next one.
    for (int misses = 0; misses < 2;) {
      int is_there = 0;
      MPI_Status status;
      require(MPI_Iprobe(MPI_ANY_SOURCE, MPI_ANY_TAG, MPI_COMM_WORLD, &is_there, &status));
      misses = is_there != 0 ? 0 : misses + 1;
      if (is_there == 0) continue;
      const auto from = static_cast<std::size_t>(status.MPI_SOURCE);
      Peer& peer = peers_[from];
      peer.silent_ticks = 0;
      if (status.MPI_TAG != data_tag) {
        peer.is_watched = status.MPI_TAG == beat_tag;
        require(MPI_Recv(nullptr, 0, MPI_BYTE, status.MPI_SOURCE, status.MPI_TAG, MPI_COMM_WORLD,
                         MPI_STATUS_IGNORE));
        continue;
      }
      int size = 0;
      require(MPI_Get_count(&status, MPI_BYTE, &size));
      Bytes message;
      char* const place = message.extend(static_cast<std::size_t>(size));
      Transfer& one = peer.inbox.emplace_back(Transfer{std::move(message), from});
      require(MPI_Irecv(place, size, MPI_BYTE, status.MPI_SOURCE, data_tag, MPI_COMM_WORLD,
                        &one.request));
    }
  }

  // A short wait keeps the processor; a long one leaves it to the rank that is waited for.
  template <class Condition>
  void wait_until(const Condition& is_met) {
    const auto begin = std::chrono::steady_clock::now();
    while (true) {
      {
        const std::lock_guard lock(mutex_);
        look_after_transfers();
        if (is_met()) return;
      }
      if (std::chrono::steady_clock::now() - begin < 20ms) {
        std::this_thread::yield();
      } else {
        std::this_thread::sleep_for(200us);
      }
    }
  }

  void beat() {
    std::unique_lock lock(mutex_);
    while (!leaving_.wait_for(lock, tick, [&] { return has_left_; })) {
      try {
        if (!is_leaving_) send_beats(beat_tag);
        look_after_transfers();
      } catch (const std::bad_alloc&) {
        continue;  // the search will notice, and say so
      }
      for (std::size_t r = 0; r < count(); ++r) {
        if (!peers_[r].is_watched) continue;
        // If the first rank is gone, the second one says so; the others wait a little for it.
        const int ticks = ++peers_[r].silent_ticks - (rank_ > 1 ? int{3s / tick} : 0);
        if (ticks >= ticks_until_gone) give_up_on(r);
        if (ticks >= ticks_until_named && is_terminated()) name_silent(r);
      }
    }
  }

  std::size_t rank_ = 0;
  std::vector<Host> hosts_;
  std::mutex mutex_;  // of MPI, and of all below
  std::vector<Peer> peers_;
  std::deque<Transfer> sent_;
  bool is_leaving_ = false;  // the last beat is sent
  bool has_left_ = false;
  bool has_named_ = false;
  std::condition_variable leaving_;
  std::thread heart_;
};

}  // namespace

std::unique_ptr<Transport> join_job() { return std::make_unique<MpiTransport>(); }

}  // namespace scrutineer::cli

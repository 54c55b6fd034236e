#include "input/gzip_source.h"

#include <zlib.h>

#include <span>

#include "base/assert.h"
#include "base/out_of_memory.h"
#include "os/dynamic_library.h"

#if __has_include(<isa-l/igzip_lib.h>)
#include <isa-l/igzip_lib.h>
#define VARPULIS_HAS_ISAL
#endif

namespace varpulis::codec {
namespace {

/// Decompresses one gzip member at a time.
class GzipInflater {
 public:
  enum class Status : std::uint8_t { incomplete, finished, corrupt };
  using Bytes = std::span<std::uint8_t>;

  virtual ~GzipInflater() = default;
  virtual void reset() = 0;
  /// Removes the bytes that it has read and written from the fronts of the spans.
  virtual Status run(Bytes& in, Bytes& out) = 0;
  [[nodiscard]] virtual bool has_buffered_output() const { return false; }

 protected:
  /// The states of both libraries have these members.
  template <class State, class Step>
  static int advance(State& state, Bytes& in, Bytes& out, Step step) {
    state.next_in = in.data();
    state.avail_in = static_cast<std::uint32_t>(in.size());
    state.next_out = out.data();
    state.avail_out = static_cast<std::uint32_t>(out.size());
    const int code = step(&state);
    if (state.avail_in > in.size()) state.avail_in = 0;  // ISA-L can underflow it when it reports corrupt data
    in = in.last(state.avail_in);
    out = out.last(state.avail_out);
    return code;
  }
};

class ZlibGzipInflater final : public GzipInflater {
 public:
  /// With Z_BLOCK, run() stops after the header.
  explicit ZlibGzipInflater(int flush) : flush_(flush) {
    constexpr int gzip_only = 16;
    const int initialized = inflateInit2(&stream_, MAX_WBITS + gzip_only);
    if (initialized == Z_MEM_ERROR) allocation_failed();
    VARPULIS_ASSERT(initialized == Z_OK);
  }
  ZlibGzipInflater(const ZlibGzipInflater&) = delete;
  ZlibGzipInflater& operator=(const ZlibGzipInflater&) = delete;
  ~ZlibGzipInflater() override { inflateEnd(&stream_); }

  void reset() override {
    inflateReset(&stream_);
    stream_.data_type = 0;
  }
  Status run(Bytes& in, Bytes& out) override {
    const int code = advance(stream_, in, out, [this](z_stream* stream) { return inflate(stream, flush_); });
    if (code == Z_MEM_ERROR) allocation_failed();
    if (code == Z_STREAM_END) return Status::finished;
    return code == Z_OK || code == Z_BUF_ERROR ? Status::incomplete : Status::corrupt;
  }
  [[nodiscard]] bool is_before_block() const { return (stream_.data_type & 128) != 0; }

 private:
  z_stream stream_{};
  int flush_;
};

#ifdef VARPULIS_HAS_ISAL
struct IsalFunctions {
  decltype(&isal_inflate_init) init = nullptr;
  decltype(&isal_inflate) run = nullptr;
};

const IsalFunctions& isal_functions() {
  static const IsalFunctions functions = [] {
    // The major version fixes the layout of inflate_state.
    const Result<os::DynamicLibrary> library = os::DynamicLibrary::load("libisal.so.2");
    if (!library) return IsalFunctions();
    return IsalFunctions{reinterpret_cast<decltype(&isal_inflate_init)>(library->find("isal_inflate_init")),
                         reinterpret_cast<decltype(&isal_inflate)>(library->find("isal_inflate"))};
  }();
  return functions;
}

/// Leaves the header to zlib, so that the same headers are accepted with either library.
class IsalGzipInflater final : public GzipInflater {
 public:
  void reset() override {
    header_.reset();
    isal_functions().init(&state_);
    state_.crc_flag = ISAL_GZIP_NO_HDR_VER;
  }
  Status run(Bytes& in, Bytes& out) override {
    if (!header_.is_before_block()) return header_.run(in, out);
    if (advance(state_, in, out, isal_functions().run) < 0) return Status::corrupt;
    return state_.block_state == ISAL_BLOCK_FINISH ? Status::finished : Status::incomplete;
  }
  [[nodiscard]] bool has_buffered_output() const override { return state_.tmp_out_processed < state_.tmp_out_valid; }

 private:
  ZlibGzipInflater header_{Z_BLOCK};
  inflate_state state_{};
};
#endif

class GzipSource final : public ByteSource {
 public:
  GzipSource(std::unique_ptr<ByteSource> source, std::unique_ptr<GzipInflater> inflater)
      : source_(std::move(source)), inflater_(std::move(inflater)), buffer_(256U << 10U) {
    inflater_->reset();
  }

  Result<std::size_t> read(char* to, std::size_t size) override {
    const std::size_t room = std::min<std::size_t>(size, 1U << 30U);
    GzipInflater::Bytes out(reinterpret_cast<std::uint8_t*>(to), room);
    while (out.size() == room) {
      if (in_.empty() && !may_have_output_) {
        VARPULIS_CHECK(refill());
        if (in_.empty()) break;
      }
      if (!in_member_ && !begin_member()) continue;
      const GzipInflater::Status status = inflater_->run(in_, out);
      if (status == GzipInflater::Status::corrupt)
        return Error(ErrorCode::invalid_data, "corrupt gzip data. Hint: replace the file with an intact copy");
      in_member_ = status != GzipInflater::Status::finished;
      may_have_output_ = in_member_ && out.empty();
    }
    return room - out.size();
  }
  bool ready(int wait_ms) override {
    return !in_.empty() || inflater_->has_buffered_output() || source_->ready(wait_ms);
  }

 private:
  Result<void> refill() {
    VARPULIS_TRY(const std::size_t count, source_->read(reinterpret_cast<char*>(buffer_.data()), buffer_.size()));
    in_ = {buffer_.data(), count};
    if (count > 0 || !in_member_) return {};
    return Error(ErrorCode::invalid_data,
                 "truncated gzip data. Hint: check that the file was written or copied completely");
  }
  /// Tapes and some archivers pad with zeros after a member. False: there is nothing else in the buffer.
  bool begin_member() {
    while (!in_.empty() && in_.front() == 0) in_ = in_.subspan(1);
    inflater_->reset();
    return !in_.empty();
  }

  std::unique_ptr<ByteSource> source_;
  std::unique_ptr<GzipInflater> inflater_;
  std::vector<std::uint8_t> buffer_;
  GzipInflater::Bytes in_;  // the unread part of buffer_
  bool in_member_ = true;
  bool may_have_output_ = false;  // without further input
};

}  // namespace

GzipLibrary fastest_gzip_library() {
#ifdef VARPULIS_HAS_ISAL
  if (isal_functions().init != nullptr && isal_functions().run != nullptr) return GzipLibrary::isal;
#endif
  return GzipLibrary::zlib;
}

std::unique_ptr<ByteSource> gzip_source(std::unique_ptr<ByteSource> source, GzipLibrary library) {
  VARPULIS_ASSERT(library == GzipLibrary::zlib || library == fastest_gzip_library());
#ifdef VARPULIS_HAS_ISAL
  if (library == GzipLibrary::isal)
    return std::make_unique<GzipSource>(std::move(source), std::make_unique<IsalGzipInflater>());
#endif
  return std::make_unique<GzipSource>(std::move(source), std::make_unique<ZlibGzipInflater>(Z_NO_FLUSH));
}

}  // namespace varpulis::codec

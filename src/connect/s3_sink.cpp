#include "connect/s3_sink.h"

#include <algorithm>
#include <charconv>

#include "connect/csv_table.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/own_client.h"
#include "connect/s3_store.h"
#include "connect/table_file_sink.h"
#include "formats/shared/compression/compressed_text.h"
#include "formats/shared/table/staged_rows.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t object_bytes_usual = std::int64_t{8} << 20U;
constexpr std::size_t digits_of_number = 15;

enum class Packing : std::uint8_t { none, gzip, zstd };

/// The beginning of keys, which ends with a slash where there is one.
std::string folder_of(const catalog::ConnectorSettings& settings) {
  std::string prefix(text_of(settings, "prefix"));
  while (prefix.starts_with('/')) prefix.erase(0, 1);
  if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
  return prefix;
}

class S3Rows {
 public:
  S3Rows(std::unique_ptr<S3Store> store, const catalog::ConnectorSettings& settings)
      : store_(std::move(store)),
        folder_(folder_of(settings)),
        is_table_(text_of(settings, "object_format") == "csv"),
        object_bytes_(static_cast<std::size_t>(std::max<std::int64_t>(number_of(settings, "max_bytes", object_bytes_usual), 1))) {
    const std::string_view compression = text_of(settings, "compression");
    packing_ = compression == "gzip" ? Packing::gzip : compression == "zstd" ? Packing::zstd : Packing::none;
  }

  /// The records are staged rows, and each object is a file of this format.
  void use_format(codec::TableFileFormat format, std::function<void(std::string_view)> tell) {
    format_ = format;
    tell_ = std::move(tell);
  }

  /// `last` comes with the number that the program knows. An object that was written and not counted is behind that.
  varpulis_result find_last(std::string_view run, std::uint64_t& last, std::string& cause) {
    run_ = run;
    std::vector<S3Store::Object> objects;
    S3Store::Failure failure;
    if (!store_->list(key_begin(), fmt::format("{}{:0{}}", key_begin(), last + 1, digits_of_number), SIZE_MAX, objects, failure)) {
      cause = failure.cause;
      return varpulis_not_now;
    }
    for (const S3Store::Object& object : objects) {
      const std::string_view numbers = std::string_view(object.key).substr(key_begin().size());
      std::uint64_t number = 0;
      const std::size_t begin = numbers.find('-') + 1;
      if (begin != 0) std::from_chars(numbers.data() + begin, numbers.data() + numbers.size(), number);
      last = std::max(last, number);
    }
    return varpulis_fine;
  }

  varpulis_result send(const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t& taken, std::string& cause) {
    while (taken < count) {
      std::string content;
      const std::size_t size = fill(records + taken, count - taken, first + taken, content);
      const std::uint64_t begin = first + taken, end = begin + size - 1;
      if (const Result<void> converted = convert(content, key(begin, end)); !converted) {
        cause = converted.error().message();
        return varpulis_never;
      }
      S3Store::Failure failure;
      if (!store_->write(key(begin, end), packed(std::move(content)), media_type(), failure)) {
        // It may arrive all the same: the next attempt is for the same object.
        repeated_from_ = begin;
        repeated_to_ = end;
        cause = failure.cause;
        return varpulis_not_now;
      }
      taken += size;
    }
    return varpulis_fine;
  }

 private:
  [[nodiscard]] Result<void> convert(std::string& content, std::string_view name) const {
    if (format_.descriptor == nullptr) return {};
    const std::string staged = std::exchange(content, {});
    const auto lines = [&](const codec::TakeBytes& take) -> Result<void> {
      for (std::string_view rest = staged; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1))
        VARPULIS_CHECK(take(rest.substr(0, rest.find('\n'))));
      return {};
    };
    const auto append = [&](std::string_view bytes) {
      content += bytes;
      return Result<void>();
    };
    VARPULIS_TRY(const codec::TableLosses lost, codec::write_table(lines, format_, append));
    if (tell_) std::ranges::for_each(lost.notes(name), tell_);
    return {};
  }

  [[nodiscard]] std::string key_begin() const { return fmt::format("{}{}/", folder_, run_); }
  [[nodiscard]] std::string key(std::uint64_t first, std::uint64_t last) const {
    return fmt::format("{}{:0{}}-{:0{}}.{}{}", key_begin(), first, digits_of_number, last, digits_of_number,
                       format_.descriptor != nullptr ? format_.descriptor->name
                       : is_table_                   ? "csv"
                                                     : "jsonl",
                       packing_ == Packing::gzip   ? ".gz"
                       : packing_ == Packing::zstd ? ".zst"
                                                   : "");
  }
  [[nodiscard]] std::string_view media_type() const {
    if (format_.descriptor != nullptr) return "application/octet-stream";
    return packing_ == Packing::gzip ? "application/gzip" : packing_ == Packing::zstd ? "application/zstd" : is_table_ ? "text/csv; charset=utf-8" : "application/x-ndjson";
  }
  [[nodiscard]] std::string packed(std::string content) const {
    return packing_ == Packing::gzip ? codec::gzip_of(content) : packing_ == Packing::zstd ? codec::zstd_of(content) : std::move(content);
  }

  /// The rows of the next object. Returns how many there are.
  std::size_t fill(const varpulis_record* records, std::size_t count, std::uint64_t first, std::string& content) const {
    if (first == repeated_from_) count = std::min<std::size_t>(count, repeated_to_ - first + 1);
    CsvTable table;
    std::size_t size = 0;
    while (size < count && (size == 0 || content.size() < object_bytes_)) {
      const std::string_view row = text_of(records[size++].payload);
      if (!is_table_) {
        content += row;
        content += '\n';
        continue;
      }
      if (size == 1) {
        table.begin_with(row);
        table.append_header(content);
      }
      table.append(row, content);
    }
    return size;
  }

  std::unique_ptr<S3Store> store_;
  std::string folder_, run_;
  bool is_table_;
  codec::TableFileFormat format_;  // without a descriptor: text
  std::function<void(std::string_view)> tell_;
  std::size_t object_bytes_;
  Packing packing_ = Packing::none;
  std::uint64_t repeated_from_ = 0, repeated_to_ = 0;  // rows of an object of which it is not known whether it is there
};

const varpulis_sink_client s3_sink_client = {
    .open = [](const varpulis_settings* given, const varpulis_host* host, varpulis_take_text take, void* to) -> void* {
      const catalog::ConnectorSettings settings = settings_of_part(*given, *host);
      Result<std::unique_ptr<S3Store>> store = S3Store::open(settings, egress_of_part(*host));
      if (store) return new S3Rows(std::move(*store), settings);
      return refuse(store.error().message(), take, to);
    },
    .last_number =
        [](void* sink, varpulis_text run, std::uint64_t* last, varpulis_take_text take, void* to) {
          std::string cause;
          const varpulis_result result = static_cast<S3Rows*>(sink)->find_last(text_of(run), *last, cause);
          return result == varpulis_fine ? result : say(result, cause, take, to);
        },
    .send =
        [](void* sink, const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t* taken,
           varpulis_take_text take, void* to) {
          std::string cause;
          const varpulis_result result = static_cast<S3Rows*>(sink)->send(records, count, first, *taken, cause);
          return result == varpulis_fine ? result : say(result, cause, take, to);
        },
    .close = [](void* sink) { delete static_cast<S3Rows*>(sink); },
    .records_max = 200'000,
    .gather_ms = s3_batch_delay_ms,
};

}  // namespace

Result<void> check_s3_sink(const catalog::ConnectorSettings& settings) {
  const auto check = [&](std::string_view name, std::initializer_list<std::string_view> words) -> Result<void> {
    const std::string_view word = text_of(settings, name);
    if (word.empty() || std::ranges::find(words, word) != words.end()) return {};
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`{}` must be one of {}, got \"{}\"", name, fmt::join(words, ", "), word));
  };
  VARPULIS_CHECK(check("format", {"json", "jsonl", "csv", "parquet", "arrow", "avro"}));
  VARPULIS_TRY(const codec::TableFileFormat table, table_file_format(settings));
  if (table.descriptor != nullptr && !text_of(settings, "compression").empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`compression` does not apply to format {}. Hint: remove `compression`",
                             text_of(settings, "format")));
  VARPULIS_CHECK(check("compression", {"none", "gzip", "zstd"}));
  if (text_of(settings, "bucket").empty())
    return Error(ErrorCode::invalid_argument, "missing parameter `bucket`. Hint: set it to the name of the S3 bucket");
  return {};
}

Result<std::string> reach_s3(const catalog::ConnectorSettings& settings, catalog::ConnectorUse /*use*/) {
  VARPULIS_TRY(const std::unique_ptr<S3Store> store, S3Store::open(settings, nullptr));
  std::vector<S3Store::Object> objects;
  S3Store::Failure failure;
  if (!store->list(folder_of(settings), {}, 1, objects, failure)) return Error(ErrorCode::unavailable, failure.cause);
  return fmt::format("connected to {}; bucket {} can be listed", store->place(), text_of(settings, "bucket"));
}

Result<std::unique_ptr<catalog::Sink>> open_s3_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  // Rows come as JSON, of which objects make tables.
  catalog::ConnectorSettings own = settings;
  for (auto& [name, value] : own.parameters) {
    if (name == "format") name = "object_format";
  }
  VARPULIS_TRY(const codec::TableFileFormat format, table_file_format(settings));
  if (format.descriptor == nullptr) return make_loaded_sink(s3_sink_client, own, host);
  VARPULIS_CHECK(check_s3_sink(settings));
  return make_loaded_sink(s3_sink_client, own, host, codec::make_staging_writer(), [&](void* rows, auto tell) {
    static_cast<S3Rows*>(rows)->use_format(format, std::move(tell));
  });
}

}  // namespace varpulis::connect

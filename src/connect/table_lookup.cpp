#include "connect/table_lookup.h"

#include <algorithm>

#include "catalog/local_source.h"
#include "connect/loaded_lookup.h"
#include "connect/watched_table.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;
using catalog::LookupAnswer;

class TableLookup final : public catalog::LocalSource {
 public:
  TableLookup(const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions)
      : source_(table_path_of(settings, permissions)), key_(text_of(settings, "key")) {}

  Result<void> set_question(std::string_view key, std::span<const std::string> fields) override {
    fields_.assign(fields.begin(), fields.end());
    if (key_.empty()) key_ = key;
    if (key_.empty())
      return Error(ErrorCode::invalid_argument,
                   fmt::format("cannot infer the key column. Hint: set `key`, as in file(\"{}\", "
                               "key: \"id\")",
                               source_.path));
    return {};
  }

  Result<void> try_out() override {
    Result<std::shared_ptr<const Table>> table = WatchedTable::read(source_);
    // Whatever is wrong is wrong with the table.
    if (!table.ok()) return Error(ErrorCode::invalid_data, table.error().message());
    return (*table)->check_columns(key_, fields_);
  }

  std::vector<News> begin_epoch(const void* run, std::uint64_t first_position) override {
    if (file_ == nullptr) {
      file_ = WatchedTable::of(run, source_);
      file_->need(key_, fields_);
    }
    const WatchedTable::Version version = file_->at(first_position);
    if (version.number == seen_) return {};
    seen_ = version.number;
    trouble_ = version.trouble;
    std::vector<News> news;
    if (!version.trouble.empty() && version.table != nullptr) {
      news.push_back({.topic = fmt::format("file: {} {}: {}", source_.path, version.number, version.trouble),
                      .text = fmt::format("cannot reload {}: {}; the previous version stays in use", source_.path,
                                          version.trouble)});
    }
    if (version.table == table_) return news;
    table_ = version.table;
    index_ = &table_->index(key_);
    std::vector<std::string> warnings =
        table_->warnings([&](const std::string& column) { return std::ranges::count(fields_, column) > 0; });
    if (!index_->oddities.empty()) warnings.push_back(index_->oddities);
    for (const std::string& warning : warnings) {
      news.push_back({.topic = fmt::format("file: {}: {}", source_.path, warning),
                      .text = fmt::format("{}: {}", source_.path, warning)});
    }
    return news;
  }

  std::vector<LookupAnswer> request(std::span<const data::Value> keys, std::uint64_t) override {
    std::vector<LookupAnswer> answers(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (table_ == nullptr) {
        answers[i].cause = trouble_;
      } else if (const auto found = index_->rows.find(data::display(keys[i])); found != index_->rows.end()) {
        answers[i].outcome = LookupAnswer::Outcome::found;
        answers[i].fields = table_->row(found->second);
      } else {
        answers[i].cause = fmt::format("no row has `{}` in column `{}`", data::display(keys[i]), key_);
      }
    }
    return answers;
  }

 private:
  TablePath source_;
  std::string key_;
  std::vector<std::string> fields_;
  std::shared_ptr<WatchedTable> file_;
  std::uint64_t seen_ = 0;  // number of the version
  std::string trouble_;
  std::shared_ptr<const Table> table_;
  const Table::Index* index_ = nullptr;  // of the table
};

}  // namespace

std::unique_ptr<catalog::LookupSource> open_table_lookup(const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
  return std::make_unique<TableLookup>(settings, permissions);
}

}  // namespace varpulis::connect

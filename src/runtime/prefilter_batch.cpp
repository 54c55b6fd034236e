#include "runtime/prefilter_batch.h"

#include <algorithm>
#include <bit>

#include "data/text.h"

namespace varpulis::runtime {
namespace {

/// Shared expressions are evaluated in pieces, so that the strings that they make are searched while in the cache.
constexpr std::size_t searched_rows_max = 256;

data::Rows rows_in_mask(data::Rows rows, const data::Bitmap& mask) {
  rows.selection = data::Selection::all(mask.rows()).where(mask);
  return rows;
}

bool has_only_ascii(std::string_view text) {
  unsigned char all = 0;
  for (const char c : text) all |= static_cast<unsigned char>(c);
  return all < 0x80;
}

/// Paths and command lines differ mostly at their ends.
std::size_t hash_of_end(std::string_view text) {
  constexpr std::size_t hashed_bytes_max = 16;
  const std::string_view end = text.substr(text.size() - std::min(text.size(), hashed_bytes_max));
  return std::hash<std::string_view>()(end) + text.size();
}

bool is_within(const data::Bitmap& part, const data::Bitmap& whole) {
  std::uint64_t outside = 0;
  for (std::size_t i = 0; i < part.word_count(); ++i) outside |= part.words()[i] & ~whole.words()[i];
  return outside == 0;
}

}  // namespace

struct PrefilterBatch::Request {
  const data::Rows& rows;
  const catalog::EvaluationContext& context;
};

/// The results of one shared expression. A test or a remark counts as a search with one set.
class PrefilterBatch::Values {
 public:
  Values(const plan::SharedExpression& shared, std::size_t rows)
      : shared_(shared),
        computed_(rows, false),
        known_(rows, false),
        strings_(rows, false),
        hits_(std::max<std::size_t>(shared.sets, 1)) {}

  void retain(const plan::PrefilterFormula& leaf, bool value, data::Bitmap& mask, const Request& request) {
    if (!is_complete_ && !is_within(mask, computed_)) compute(mask, request);
    mask &= leaf.form == plan::PrefilterFormula::Form::string_search ? strings_ : known_;
    const data::Bitmap& hits = hits_[leaf.set];
    if (hits.empty()) {
      if (value) mask.assign(mask.rows(), false);
    } else if (value) {
      mask &= hits;
    } else {
      mask.subtract(hits);
    }
  }

 private:
  using Role = plan::SharedExpression::Role;

  void compute(data::Bitmap mask, const Request& request) {
    mask.subtract(computed_);
    computed_ |= mask;
    is_complete_ = computed_.all();
    const data::Rows all = rows_in_mask(request.rows, mask);
    for (std::size_t begin = 0; begin < all.size(); begin += searched_rows_max) {
      const data::Rows rows = all.slice(begin, std::min(searched_rows_max, all.size() - begin));
      catalog::EvaluationContext context = request.context.quiet();
      std::vector<catalog::Suspect> suspects;
      if (shared_.role == Role::remarks) context.suspects = &suspects;
      const data::ColumnPtr column = shared_.expression->evaluate(rows, context);
      for (const catalog::Suspect& suspect : suspects) add_hit(0, rows.row(suspect.row));
      if (shared_.role == Role::test) add_truth(*column, rows);
      else if (shared_.search && column->kind == data::ColumnKind::text) search_texts(*column, rows);
      else if (shared_.search) search_values(*column, rows);
    }
    if (shared_.role == Role::remarks) known_ |= mask;
  }

  void add_hit(std::uint32_t set, std::uint32_t row) {
    if (hits_[set].empty()) hits_[set].assign(computed_.rows(), false);
    hits_[set].set(row);
  }

  void add_truth(const data::Column& column, const data::Rows& rows) {
    const bool is_boolean = column.kind == data::ColumnKind::boolean;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (is_boolean ? column.is_absent(i) : column.value(i).kind() != data::Kind::boolean) continue;
      known_.set(rows.row(i));
      if (is_boolean ? column.truth[i] : column.value(i).is_true()) add_hit(0, rows.row(i));
    }
  }

  /// Fills `matches_`. False: the search says nothing about this text.
  bool search(std::string_view text) {
    if (shared_.role == Role::folded_search && !has_only_ascii(text)) return false;
    shared_.search->find(text, matches_);
    return true;
  }

  void add_matches(std::span<const std::uint32_t> sets, std::uint32_t row, bool is_string) {
    known_.set(row);
    if (is_string) strings_.set(row);
    for (const std::uint32_t set : sets) add_hit(set, row);
  }

  /// Most fields of a log repeat a few values, so a small table remembers the results of earlier rows.
  void search_texts(const data::Column& column, const data::Rows& rows) {
    struct Searched {
      const data::TextView* text = nullptr;
      std::size_t begin = 0, count = 0;  // in `sets`
    };
    std::vector<Searched> table(std::bit_ceil(rows.size()));
    std::vector<std::uint32_t> sets;
    const bool is_coded = column.is_coded();
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (column.is_absent(i)) {
        known_.set(rows.row(i));
        continue;
      }
      const data::TextView& text = column.texts[i];
      Searched& entry = table[(is_coded ? column.codes[i] : hash_of_end(text.view())) & (table.size() - 1)];
      if (entry.text == nullptr || *entry.text != text) {
        if (!search(text.view())) continue;
        entry = {.text = &text, .begin = sets.size(), .count = matches_.sets.size()};
        sets.insert(sets.end(), matches_.sets.begin(), matches_.sets.end());
      }
      add_matches(std::span(sets).subspan(entry.begin, entry.count), rows.row(i), true);
    }
  }

  void search_values(const data::Column& column, const data::Rows& rows) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (column.is_absent(i)) {
        known_.set(rows.row(i));
      } else {
        const data::Value value = column.value(i);
        if (value.kind() == data::Kind::array || value.kind() == data::Kind::map) continue;
        const bool is_string = value.kind() == data::Kind::text && value.as_amount() == nullptr;
        if (search(data::display(value))) add_matches(matches_.sets, rows.row(i), is_string);
      }
    }
  }

  const plan::SharedExpression& shared_;
  data::Bitmap computed_;
  bool is_complete_ = false;
  data::Bitmap known_;              // rows for which hits_ is meaningful
  data::Bitmap strings_;            // those of them whose value is a string
  std::vector<data::Bitmap> hits_;  // by set; empty: no row
  regex::LiteralSearch::Matches matches_;
};

struct PrefilterBatch::Slot {
  Mutex mutex;
  std::unique_ptr<Values> values VARPULIS_GUARDED_BY(mutex);
};

PrefilterBatch::PrefilterBatch(const plan::PrefilterGroup& group) : group_(group), slots_(group.shared.size()) {}

PrefilterBatch::~PrefilterBatch() = default;

data::Rows PrefilterBatch::candidates(const plan::PrefilteredCondition& condition, const data::Rows& rows,
                                      const catalog::EvaluationContext& context) {
  const Request request{.rows = rows, .context = context};
  data::Bitmap mask = selected(rows);
  bool any = remove(condition.formula, false, mask, request);
  for (const std::uint32_t shared : condition.remarking) {
    data::Bitmap suspects = selected(rows);
    if (!retain({.form = plan::PrefilterFormula::Form::test, .shared = shared}, true, suspects, request)) continue;
    mask |= suspects;
    any = true;
  }
  return any ? rows_in_mask(rows, mask) : data::Rows();
}

data::Bitmap PrefilterBatch::selected(const data::Rows& rows) {
  if (rows.selection.is_all()) return {rows.batch->rows, true};
  const MutexLock lock(mutex_);
  if (last_selection_.is_all() || last_selection_.rows() != rows.selection.rows()) {
    last_selection_ = rows.selection;
    last_selected_.assign(rows.batch->rows, false);
    for (std::size_t i = 0; i < rows.size(); ++i) last_selected_.set(rows.row(i));
  }
  return last_selected_;
}

// One operand decides a false conjunction or a true disjunction; the opposite values need all operands. Each of the
// next two functions handles one of these cases in place, and takes the complement of the other function otherwise.

bool PrefilterBatch::remove(const plan::PrefilterFormula& formula, bool value, data::Bitmap& mask,
                            const Request& request) {
  using Form = plan::PrefilterFormula::Form;
  if (formula.form == Form::negation) return remove(formula.operands.front(), !value, mask, request);
  if (formula.form == (value ? Form::disjunction : Form::conjunction))
    return std::ranges::all_of(formula.operands, [&](const auto& each) { return remove(each, value, mask, request); });
  data::Bitmap decided = mask;
  return !retain(formula, value, decided, request) || mask.subtract(decided).any();
}

bool PrefilterBatch::retain(const plan::PrefilterFormula& formula, bool value, data::Bitmap& mask,
                            const Request& request) {
  using Form = plan::PrefilterFormula::Form;
  if (formula.form == Form::negation) return retain(formula.operands.front(), !value, mask, request);
  if (formula.form == (value ? Form::conjunction : Form::disjunction))
    return std::ranges::all_of(formula.operands, [&](const auto& each) { return retain(each, value, mask, request); });
  if (!formula.operands.empty()) {
    data::Bitmap undecided = mask;
    return !remove(formula, value, undecided, request) || mask.subtract(undecided).any();
  }
  if (formula.form == Form::unknown) {
    mask.assign(mask.rows(), false);
    return false;
  }
  Slot& slot = slots_[formula.shared];
  const MutexLock lock(slot.mutex);
  if (!slot.values) slot.values = std::make_unique<Values>(group_.shared[formula.shared], mask.rows());
  slot.values->retain(formula, value, mask, request);
  return mask.any();
}

}  // namespace varpulis::runtime

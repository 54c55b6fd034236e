// `auditd`: the Linux audit log, raw or enriched. It has no detector, because programs other than Sigma rules read the
// same files as `logfmt` or `lines` (input/log_layout.h).
#include <algorithm>

#include "codec/decoder.h"
#include "formats/auditd/audit_values.h"
#include "formats/auditd/syscall_names.h"
#include "formats/shared/log/log_format.h"

namespace varpulis::formats {
namespace {

constexpr char enrichment_mark = '\x1d', audit_key_separator = '\x01';

/// Takes the text before `end` off `rest`, and `end` too.
std::string_view take_audit_part(std::string_view& rest, char end) {
  const std::string_view part = rest.substr(0, rest.find(end));
  rest.remove_prefix(std::min(rest.size(), part.size() + 1));
  return part;
}

/// `name=value`, or a word without a name.
struct AuditPair {
  std::string_view name, value;
  bool is_quoted = false;

  static AuditPair take(std::string_view& rest) {
    const std::string_view::const_iterator end =
        std::ranges::find_if(rest, [](char c) { return c == ' ' || c == '='; });
    if (end == rest.begin() || end == rest.end() || *end == ' ') return {.value = take_audit_part(rest, ' ')};
    AuditPair pair{.name = take_audit_part(rest, '='), .is_quoted = rest.starts_with('"')};
    if (pair.is_quoted) rest.remove_prefix(1);
    pair.value = take_audit_part(rest, pair.is_quoted ? '"' : ' ');
    // Old versions of PAM write `(hostname=?, addr=?, res=success)`.
    if (pair.name == "(hostname") pair.name.remove_prefix(1);
    if (!pair.is_quoted && pair.value.ends_with(pair.name == "res" ? ')' : ',')) pair.value.remove_suffix(1);
    return pair;
  }
  [[nodiscard]] std::string bytes() const { return is_quoted ? std::string(value) : audit_bytes(value); }
};

/// Reads one line.
class AuditLine {
 public:
  AuditLine(codec::LogRecord& record, std::size_t fields_max) : record_(record), fields_max_(fields_max) {}

  bool read(std::string_view rest) {
    const std::string_view enriched = cut_off(rest, rest.rfind(enrichment_mark), 1);
    if (!take_header(rest)) return false;
    static constexpr std::string_view opening = " msg='";
    std::string_view user_text = cut_off(rest, rest.find(opening), opening.size());
    if (user_text.ends_with('\'')) user_text.remove_suffix(1);
    add_pairs(rest);
    add_enriched(enriched);
    add_syscall_name();
    add_pairs(user_text);  // last, so that a process cannot replace what the kernel recorded about it
    if (!words_.empty()) record_.add_decoded("message", words_.substr(1));
    return true;
  }

 private:
  /// Ends `text` at a separator, if there is one, and returns what followed.
  static std::string_view cut_off(std::string_view& text, std::size_t at, std::size_t separator_bytes) {
    if (at == std::string_view::npos) return {};
    return std::exchange(text, text.substr(0, at)).substr(at + separator_bytes);
  }

  /// `node=web1 type=CWD msg=audit(1772442001.120:501):`
  bool take_header(std::string_view& rest) {
    if (rest.starts_with("node=")) record_.add_text("node", AuditPair::take(rest).value);
    if (!rest.starts_with("type=")) return false;
    type_ = AuditPair::take(rest).value;
    if (!rest.starts_with("msg=audit(") || rest.find(')') == std::string_view::npos) return false;
    take_audit_part(rest, '=');
    record_.add_text("type", type_);
    record_.add_text("msg", rest.substr(0, rest.find(')') + 1));
    take_audit_part(rest, '(');
    record_.time = take_audit_part(rest, ':');
    record_.add_value("serial", take_audit_part(rest, ')'));
    if (rest.starts_with(':')) rest.remove_prefix(1);
    return !record_.time.empty() && record_.time.find_first_not_of("0123456789.") == std::string_view::npos &&
           record_.fields().back().kind == data::Kind::integer;
  }

  void add_pairs(std::string_view rest) {
    while (!rest.empty()) {
      const AuditPair pair = AuditPair::take(rest);
      if (pair.name.empty()) words_.append(pair.value.empty() ? "" : " ").append(pair.value);
      else if (is_taken(pair.name)) words_ += fmt::format(" {}={}", pair.name, pair.value);
      else if (type_ == "EXECVE" && pair.name.ends_with(']')) add_split_argument(pair, rest);
      else add(pair);
    }
  }

  /// The caller drops and counts the fields beyond the limit, so they need no search.
  [[nodiscard]] bool is_taken(std::string_view name) const {
    return name == "message" || (record_.fields().size() < fields_max_ && record_.find(name) != nullptr);
  }

  void add(const AuditPair& pair) {
    if (!pair.is_quoted && is_audit_number(pair.name)) return record_.add_value(pair.name, pair.value);
    if (pair.is_quoted || !is_audit_string(type_, pair.name)) return record_.add_text(pair.name, pair.value);
    std::string text = audit_text(pair.bytes());
    if (pair.name == "key" && text.find(audit_key_separator) != std::string::npos) add_keys(text);
    else record_.add_decoded(pair.name, std::move(text));
  }

  void add_keys(std::string_view rest) {
    data::Array keys;
    while (!rest.empty() && keys.size() + 1 < data::array_elements_max)
      keys.push_back(data::Value::text(take_audit_part(rest, audit_key_separator)));
    if (!rest.empty()) keys.push_back(data::Value::text(rest));
    record_.add_json("key", {}, data::Value::array(std::move(keys)));
  }

  /// `a1[0]=... a1[1]=...`. The kernel splits anywhere, even within a character.
  void add_split_argument(const AuditPair& first, std::string_view& rest) {
    const std::size_t bracket = first.name.find('[');
    if (bracket == 0 || bracket == std::string_view::npos) return add(first);
    std::string bytes = first.bytes();
    while (rest.starts_with(' ') || rest.starts_with(first.name.substr(0, bracket + 1)))
      bytes += AuditPair::take(rest).bytes();
    record_.add_decoded(first.name.substr(0, bracket), audit_text(bytes));
  }

  /// `AUID="ann" SADDR={ saddr_fam=inet laddr=192.0.2.7 lport=22 }`
  void add_enriched(std::string_view pairs) {
    static constexpr std::string_view address_name = "SADDR=";
    std::string_view address = cut_off(pairs, pairs.find("SADDR={"), address_name.size());
    add_pairs(pairs);
    if (address.empty()) return;
    record_.add_text("SADDR", address.substr(0, std::min(address.rfind('}'), address.size()) + 1));
    const std::string_view after = cut_off(address, address.rfind('}'), 1);
    add_pairs(address.substr(1));
    add_pairs(after);
  }

  /// Sigma rules test the name, which only enriched logs contain.
  void add_syscall_name() {
    const codec::LogRecord::Field* const arch = record_.find("arch");
    const codec::LogRecord::Field* const call = record_.find("syscall");
    if (arch == nullptr || call == nullptr || call->kind != data::Kind::integer || is_taken("SYSCALL")) return;
    const std::string_view name = syscall_name(arch->text, call->number.as_integer());
    if (!name.empty()) record_.add({.name = "SYSCALL", .text = name, .in_line = false});
  }

  codec::LogRecord& record_;
  std::size_t fields_max_;
  std::string_view type_;  // in the line
  std::string words_;      // what is not a field, each word after a space
};

class AuditdFormat final : public codec::LogFormat {
 public:
  explicit AuditdFormat(const codec::DecodeOptions& options) : fields_max_(options.limits.fields_max) {}
  [[nodiscard]] std::string_view name() const override { return "auditd"; }

  bool read(std::string_view line, codec::LogRecord& record) override {
    if (AuditLine(record, fields_max_).read(line)) return true;
    record.error =
        "expected `type=NAME msg=audit(SECONDS:SERIAL)`. Hint: read audit.log, or the output of `ausearch --raw`";
    return false;
  }

 private:
  std::size_t fields_max_;
};

}  // namespace

codec::FormatDescriptor auditd_format() {
  return {.name = "auditd",
          .summary = "The Linux audit log, raw or enriched. Hexadecimal strings are decoded.",
          .make_parser = &codec::make_parser<AuditdFormat>};
}

}  // namespace varpulis::formats

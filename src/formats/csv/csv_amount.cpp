#include "formats/csv/csv_amount.h"

#include <algorithm>
#include <span>

#include "codec/number.h"

namespace varpulis::codec {
namespace {

using Words = std::span<const std::string_view>;

constexpr std::size_t cell_bytes_max = 64, amount_unit_bytes_max = 16;
constexpr std::string_view blanks[] = {" ", "\u00a0", "\u202f", "\u2009"};
constexpr std::string_view minuses[] = {"-", "\u2212"};
constexpr std::string_view marks[] = {".", ",", "'", "\u2019"};
constexpr std::string_view currency_signs[] = {"$", "€", "£", "¥", "￥", "¢", "₹", "₽", "₩",
                                               "₪", "₺", "₫", "฿", "₴",  "₦", "₱", "₿"};
constexpr std::string_view currency_names[] = {
    "AED", "ARS", "AUD", "BGN", "BRL", "CAD", "CHF", "CLP", "CNY", "COP", "CZK", "DKK", "EGP",
    "EUR", "GBP", "HKD", "HUF", "IDR", "ILS", "INR", "ISK", "JPY", "KES", "KRW", "MXN", "MYR",
    "NGN", "NOK", "NZD", "PKR", "PLN", "RON", "RUB", "SAR", "SEK", "SGD", "THB", "TRY", "TWD",
    "UAH", "USD", "VND", "ZAR", "kr",  "kr.", "Fr.", "Rs",  "Rs.", "Rp",  "zł",  "Kč"};
/// Units that follow a number without a blank more often than codes end like them.
constexpr std::string_view unit_signs[] = {"%", "‰", "°", "℃", "℉", "µ", "μ", "Ω"};
constexpr std::string_view unit_names[] = {
    "ns",   "us",  "ms",  "s",  "sec", "min", "h",   "mm",  "cm",  "m",   "km",  "mi",  "ft",  "m²",   "m³",
    "km/h", "m/s", "mph", "mg", "g",   "kg",  "lb",  "lbs", "oz",  "ml",  "l",   "W",   "kW",  "MW",   "Wh",
    "kWh",  "MWh", "V",   "mV", "kV",  "mA",  "mAh", "Hz",  "kHz", "MHz", "GHz", "Pa",  "hPa", "kPa",  "bar",
    "psi",  "ppm", "rpm", "dB", "dBm", "kB",  "KB",  "MB",  "GB",  "TB",  "KiB", "MiB", "GiB", "kbps", "Mbps"};

bool is_among(std::string_view text, Words words) { return std::ranges::find(words, text) != words.end(); }

bool take_front(std::string_view& text, Words words) {
  const auto found = std::ranges::find_if(words, [&](std::string_view word) { return text.starts_with(word); });
  if (found != words.end()) text.remove_prefix(found->size());
  return found != words.end();
}

bool take_back(std::string_view& text, Words words) {
  const auto found = std::ranges::find_if(words, [&](std::string_view word) { return text.ends_with(word); });
  if (found != words.end()) text.remove_suffix(found->size());
  return found != words.end();
}

/// `€`, `US$`, `EUR`.
bool is_currency(std::string_view text) {
  if (is_among(text, currency_names)) return true;
  return take_back(text, currency_signs) && text.size() <= 3 &&
         std::ranges::all_of(text, [](char c) { return c >= 'A' && c <= 'Z'; });
}

bool is_usual_unit(std::string_view text) {
  return is_currency(text) || is_among(text, unit_names) || take_front(text, unit_signs);
}

bool is_word(std::string_view text) {
  const char first = text.front();
  const bool is_letter =
      (first >= 'a' && first <= 'z') || (first >= 'A' && first <= 'Z') || static_cast<unsigned char>(first) >= 0x80;
  return (is_letter || first == '%' || first == '$') && text.size() <= amount_unit_bytes_max &&
         text.find_first_of(" ,;:()") == std::string_view::npos;
}

/// The signs and brackets around a number and its unit.
struct Signs {
  int minus = 0, plus = 0, opened = 0, closed = 0;

  /// What is left of one side of the number without them and without blanks.
  std::string_view take(std::string_view side, bool is_before) {
    static constexpr std::string_view pluses[] = {"+"}, opening[] = {"("}, closing[] = {")"};
    const auto take_either = [&side](Words words) { return take_front(side, words) || take_back(side, words); };
    for (;;) {
      if (take_either(minuses)) ++minus;
      else if (is_before && take_either(pluses)) ++plus;
      else if (take_either(is_before ? Words(opening) : Words(closing))) ++(is_before ? opened : closed);
      else if (!take_either(blanks)) return side;
    }
  }
};

/// Where the digits end that begin at `at`, with the marks between them.
std::size_t number_end(std::string_view text, std::size_t at) {
  for (;;) {
    while (at < text.size() && is_digit(text[at])) ++at;
    std::string_view rest = text.substr(at);
    if (!(take_front(rest, marks) || take_front(rest, blanks)) || rest.empty() || !is_digit(rest.front())) return at;
    at = text.size() - rest.size();
  }
}

/// `12` or `12.5`, which most sampled cells are.
bool is_bare_decimal(std::string_view text) {
  const auto is_digits = [](std::string_view part) { return !part.empty() && std::ranges::all_of(part, is_digit); };
  const std::size_t point = text.find('.');
  return is_digits(text.substr(0, point)) && (point == std::string_view::npos || is_digits(text.substr(point + 1)));
}

}  // namespace

std::optional<AmountCell> amount_cell(std::string_view text) {
  if (text.size() <= cell_bytes_max && is_bare_decimal(text)) {
    AmountCell plain{.number = std::string(text), .unit = {}};
    plain.is_plain = true;
    return plain;
  }
  const std::size_t digit = text.find_first_of("0123456789");
  if (digit == std::string_view::npos || text.size() > cell_bytes_max) return std::nullopt;
  const std::size_t end = number_end(text, digit);
  // `$.50`, but not `Rs.50`.
  const bool begins_with_point =
      digit > 0 && text[digit - 1] == '.' && (digit < 3 || !is_among(text.substr(digit - 3, 3), currency_names));
  const std::size_t begin = begins_with_point ? digit - 1 : digit;
  Signs signs;
  const std::string_view before = signs.take(text.substr(0, begin), true), behind = signs.take(text.substr(end), false);
  if (signs.opened != signs.closed || signs.minus + signs.plus + signs.opened > 1) return std::nullopt;
  if (!before.empty() && (!behind.empty() || !(is_currency(before) || before == "%"))) return std::nullopt;
  AmountCell cell{.number = signs.minus + signs.opened > 0 ? "-" : "", .unit = before.empty() ? behind : before};
  cell.is_plain = before.empty() && end == text.size();
  if (!behind.empty()) {
    if (!is_word(behind)) return std::nullopt;
    std::string_view between = text.substr(end, static_cast<std::size_t>(behind.data() - text.data()) - end);
    cell.may_be_code = !take_back(between, blanks) && !is_usual_unit(behind);
    if (cell.may_be_code && (!between.empty() || std::ranges::any_of(behind, is_digit)))
      return std::nullopt;  // `12-B`, `12e4`
  }
  if (begins_with_point) cell.number += '0';
  for (const char c : text.substr(begin, end - begin)) {
    // Beside a unit `1 234` is no telephone number.
    if (c == ' ' && !cell.unit.empty()) cell.number += "\u00a0";
    else cell.number += c;
  }
  return cell;
}

}  // namespace varpulis::codec

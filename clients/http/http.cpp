// The part that asks web servers: GET url?key=value, or POST of {"key": value}. TLS certificates are verified.
#include <algorithm>
#include <array>
#include <cctype>
#include <chrono>

#include <curl/curl.h>

#include "base/json_text.h"
#include "clients/egress.h"
#include "clients/handle.h"
#include "clients/settings.h"
#include "os/socket.h"

namespace varpulis::clients {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t answer_bytes_max = std::size_t{1} << 20U;
constexpr int redirects_max = 5;

using Headers = Handle<curl_slist, &curl_slist_free_all>;

using ParsedAddress = Handle<CURLU, &curl_url_cleanup>;

ParsedAddress parsed(const std::string& url) {
  ParsedAddress address(curl_url());
  if (curl_url_set(address.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK) address.reset();
  return address;
}

std::string part(const ParsedAddress& address, CURLUPart which, unsigned flags) {
  char* text = nullptr;
  if (address == nullptr || curl_url_get(address.get(), which, &text, flags) != CURLUE_OK) return {};
  const std::string copy = text;
  curl_free(text);
  return copy;
}

/// Scheme, host and port of an address: the server that is asked.
struct Origin {
  std::string scheme, host, port;

  explicit Origin(const std::string& url) {
    const ParsedAddress address = parsed(url);
    scheme = part(address, CURLUPART_SCHEME, 0);
    host = part(address, CURLUPART_HOST, 0);
    port = part(address, CURLUPART_PORT, CURLU_DEFAULT_PORT);
  }

  /// May know what this one knows: it is the same, or the same host's usual way from http to https.
  [[nodiscard]] bool trusts(const Origin& other) const {
    const auto lower = [](unsigned char c) { return std::tolower(c); };
    if (host.empty() || !std::ranges::equal(host, other.host, {}, lower, lower)) return false;
    return (scheme == other.scheme && port == other.port) || (scheme == "http" && port == "80" && other.scheme == "https" && other.port == "443");
  }
};

class Connection {
 public:
  Connection(Settings settings, const varpulis_egress* egress) : settings_(std::move(settings)), egress_(egress), handle_(curl_easy_init()) {
    url_ = settings_.get("url", settings_.get("base_url"));
    if (const std::string path = settings_.get("topic"); !path.empty()) {
      if (!url_.ends_with('/') && !path.starts_with('/')) url_ += '/';
      url_ += path;
    }
    posts_ = settings_.get("method") == "POST";
    set_headers();
    set_credentials();
  }

  varpulis_outcome request(const varpulis_key& key, std::int64_t timeout_ms, Answer answer) {
    if (!handle_) return answer.failed("cannot initialize libcurl; the process may be out of memory");
    const auto deadline = Clock::now() + std::chrono::milliseconds(timeout_ms);
    const std::string_view text(key.text.data, key.text.size);
    std::string url = url_, sent;
    if (posts_) {
      sent = "{\"key\": ";
      if (key.kind == varpulis_key_text) append_json_text(sent, text, {.has_short_forms = false});
      else sent += text;
      sent += '}';
    } else {
      char* const escaped = curl_easy_escape(handle_.get(), text.data(), static_cast<int>(text.size()));
      if (escaped == nullptr)
        return answer.failed("cannot URL-encode the lookup key. Hint: use a shorter key, or `method: \"POST\"`");
      url += url.find('?') == std::string::npos ? "?key=" : "&key=";
      if (!text.empty()) url += escaped;
      curl_free(escaped);
    }
    // libcurl would follow redirects by itself, but give our headers to any host, and forget the key of a POST.
    const Origin origin(url);
    bool posts = posts_, is_trusted = true;
    for (int redirects = 0;; ++redirects) {
      const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
      if (left.count() <= 0) return varpulis_timed_out;
      const CURLcode code = perform(url, posts ? &sent : nullptr, is_trusted, static_cast<long>(left.count()));
      if (code == CURLE_OPERATION_TIMEDOUT) return varpulis_timed_out;
      if (body_.size() > answer_bytes_max)
        return answer.failed(
            "the lookup response exceeds the limit of 1 MiB. Hint: use an endpoint that "
            "returns only the required fields");
      if (code != CURLE_OK && !refusal_.empty()) return answer.failed(refusal_);
      if (code != CURLE_OK) return answer.failed(error_[0] != '\0' ? error_.data() : curl_easy_strerror(code));
      long status = 0;
      const char* target = nullptr;
      curl_easy_getinfo(handle_.get(), CURLINFO_RESPONSE_CODE, &status);
      curl_easy_getinfo(handle_.get(), CURLINFO_REDIRECT_URL, &target);
      if (target == nullptr) return outcome(status, is_trusted ? std::string() : url, answer);
      if (redirects == redirects_max)
        return answer.failed("more than " + std::to_string(redirects_max) +
                             " redirects. Hint: set `url` to the final address");
      url = target;
      if (status == 303) posts = false;  // the answer to what was posted lies there
      is_trusted = is_trusted && origin.trusts(Origin(url));
    }
  }

 private:
  /// Posts `sent`, or gets the address where that is null. Only a server that `is_trusted` gets headers and
  /// credentials.
  CURLcode perform(const std::string& url, const std::string* sent, bool is_trusted, long timeout_ms) {
    CURL* const curl = handle_.get();
    curl_easy_reset(curl);  // connections stay open
    body_.clear();
    refusal_.clear();
    error_[0] = '\0';
    if (sent != nullptr) {
      curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, static_cast<long>(sent->size()));
      curl_easy_setopt(curl, CURLOPT_POSTFIELDS, sent->c_str());
    }
    curl_easy_setopt(curl, CURLOPT_URL, url.c_str());
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, timeout_ms);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, timeout_ms);
    // libcurl before 7.85, as in Ubuntu 22.04 and RHEL 9, has only CURLOPT_PROTOCOLS, whose name is deprecated.
    constexpr auto protocol_mask = static_cast<CURLoption>(CURLOPTTYPE_LONG + 181);
    if (curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https") != CURLE_OK)
      curl_easy_setopt(curl, protocol_mask, long{CURLPROTO_HTTP | CURLPROTO_HTTPS});
    curl_easy_setopt(curl, CURLOPT_ACCEPT_ENCODING, "");
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "varpulis");
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, is_trusted ? own_headers_.get() : plain_headers_.get());
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error_.data());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &Connection::take_bytes);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, this);
    if (egress_.is_limited()) {
      host_ = Origin(url).host;
      curl_easy_setopt(curl, CURLOPT_OPENSOCKETFUNCTION, &Connection::open_socket);
      curl_easy_setopt(curl, CURLOPT_OPENSOCKETDATA, this);
      curl_easy_setopt(curl, CURLOPT_PROXY, "");  // a proxy would look the name up, and reach what we may not
    }
    if (const std::string file = settings_.get("ca_file"); !file.empty()) curl_easy_setopt(curl, CURLOPT_CAINFO, file.c_str());
    if (const std::string file = settings_.get("certificate_file"); is_trusted && !file.empty()) {
      const std::string key = settings_.get("key_file", file);
      curl_easy_setopt(curl, CURLOPT_SSLCERT, file.c_str());
      curl_easy_setopt(curl, CURLOPT_SSLKEY, key.c_str());
    }
    if (is_trusted && !user_.empty()) {
      curl_easy_setopt(curl, CURLOPT_USERNAME, user_.c_str());
      curl_easy_setopt(curl, CURLOPT_PASSWORD, SecretCString(password_).reveal().c_str());
    }
    return curl_easy_perform(curl);
  }

  /// `elsewhere`: the address of another host that a redirect led to.
  varpulis_outcome outcome(long status, const std::string& elsewhere, Answer answer) const {
    if (status >= 200 && status <= 299) return answer.found(body_);
    if (status == 404) return varpulis_missing;
    std::string cause = "HTTP status " + std::to_string(status);
    if ((status == 401 || status == 403) && !elsewhere.empty())
      cause += ": redirected to " + Origin(elsewhere).host +
               ", to which headers and credentials are not forwarded. Hint: set `url` to that "
               "address";
    return answer.failed(cause);
  }

  void set_headers() {
    const auto add = [](Headers& headers, const std::string& line) {
      if (curl_slist* const longer = curl_slist_append(headers.get(), line.c_str()); longer != nullptr) {
        static_cast<void>(headers.release());
        headers.reset(longer);
      }
    };
    for (Headers* const headers : {&own_headers_, &plain_headers_}) {
      add(*headers, "Accept: application/json");
      if (posts_) add(*headers, "Content-Type: application/json");
    }
    if (const std::string token = settings_.get("token"); !token.empty()) add(own_headers_, "Authorization: Bearer " + token);
    const std::string lines = settings_.get("headers");
    for (std::size_t at = 0; at < lines.size();) {
      const std::size_t end = std::min(lines.find('\n', at), lines.size());
      if (end > at) add(own_headers_, lines.substr(at, end - at));
      at = end + 1;
    }
  }

  /// Those in the address are taken out of it, since a redirect does not repeat them.
  void set_credentials() {
    user_ = settings_.get("username");
    password_ = Secret(settings_.get("password"));
    const ParsedAddress address = parsed(url_);
    const std::string user = part(address, CURLUPART_USER, CURLU_URLDECODE), password = part(address, CURLUPART_PASSWORD, CURLU_URLDECODE);
    if (user.empty() && password.empty()) return;
    if (user_.empty()) {
      user_ = user;
      password_ = Secret(password);
    }
    curl_url_set(address.get(), CURLUPART_USER, nullptr, 0);
    curl_url_set(address.get(), CURLUPART_PASSWORD, nullptr, 0);
    url_ = part(address, CURLUPART_URL, 0);
  }

  /// For each address that is tried, whatever name or redirect led there.
  static curl_socket_t open_socket(void* self, curlsocktype /*purpose*/, curl_sockaddr* address) {
    auto& connection = *static_cast<Connection*>(self);
    const std::string number = os::numeric_host({&address->addr, address->addrlen});
    if (!connection.egress_.allows(connection.host_, number, connection.refusal_)) return CURL_SOCKET_BAD;
    return static_cast<curl_socket_t>(os::open_socket(address->family, address->socktype, address->protocol));
  }

  static std::size_t take_bytes(const char* data, std::size_t size, std::size_t count, void* self) {
    std::string& body = static_cast<Connection*>(self)->body_;
    body.append(data, size * count);
    return body.size() > answer_bytes_max ? 0 : size * count;
  }

  Settings settings_;
  Egress egress_;
  Handle<CURL, &curl_easy_cleanup> handle_;
  Headers own_headers_, plain_headers_;
  std::string url_, user_, body_;
  Secret password_;
  std::string host_, refusal_;  // the request's host; why an address may not be reached
  std::array<char, CURL_ERROR_SIZE> error_{};
  bool posts_ = false;
};

constexpr varpulis_lookup_client client = lookup_client<Connection>();

}  // namespace
}  // namespace varpulis::clients

extern "C" const varpulis_lookup_client* varpulis_lookup_2() {
  // Thread-safe, and once: curl_easy_init() would do it, but not when several threads call it first.
  static const CURLcode started = curl_global_init(CURL_GLOBAL_DEFAULT);
  static_cast<void>(started);
  return &varpulis::clients::client;
}

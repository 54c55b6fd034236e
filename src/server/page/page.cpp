#include "server/page/page.h"

#include <openssl/sha.h>

#include "base/base64.h"
#include "base/markup_text.h"
#include "report/alert_page.h"
#include "report/page.h"

namespace varpulis::server {
namespace {

constexpr std::string_view page_body = R"(<main>
<header><p class="kicker">Varpulis {version}</p><h1 id="summary" aria-live="polite">Asking the server</h1></header>
<noscript><p class="failure">This page needs JavaScript. Without it, ask the server for /api/v1/overview.</p></noscript>
<p id="trouble" class="failure" role="alert" hidden></p>
<section id="door" hidden>
<h2>Key</h2>
<form id="key-form">
<label for="key">This server shows its pipelines to those who have a key. It is kept until you close this tab.</label>
<div class="ask"><input id="key" type="password" autocomplete="off" spellcheck="false" required aria-describedby="key-trouble"><button>Show pipelines</button></div>
<p id="key-trouble" class="failure" role="alert"></p>
</form>
<form id="sign-in-form">
<label for="user">Or sign in with your name and password:</label>
<div class="ask"><input id="user" autocomplete="username" spellcheck="false" required aria-label="Name"><input id="password" type="password" autocomplete="current-password" required aria-label="Password" aria-describedby="sign-in-trouble"><button>Sign in</button></div>
<p id="sign-in-trouble" class="failure" role="alert"></p>
</form>
</section>
<section id="first" hidden>
<h2>Deploy the first program</h2>
<p>Write it to a file, <code>rules.vpl</code>:</p>
<pre tabindex="0" class="command">stream Hot = Reading
    .where(celsius > 90)
    .alert(message: "{machine} is at {celsius} °C")</pre>
<p>Then hand it over, and it appears here:</p>
<pre tabindex="0" class="command">varpulis deploy -f rules.vpl</pre>
</section>
<div id="overview" hidden>
<div id="sums" class="tiles"></div>
<section aria-labelledby="programs-title"><h2 id="programs-title">Pipelines</h2><div id="programs"></div><p><button id="more" hidden>Show more pipelines</button></p></section>
<section aria-labelledby="alerts-title"><h2 id="alerts-title">Last alerts</h2><ul id="alerts" class="told"></ul></section>
</div>
<footer class="note"><p>Times are UTC. Scripts get the same from <code>/api/v1/overview</code>. <button id="forget" hidden>Forget the key</button></p></footer>
</main>
)";

/// By which a policy knows a script or a style again.
std::string hash_of(std::string_view text) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  ::SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), reinterpret_cast<unsigned char*>(digest.data()));
  return "'sha256-" + to_base64(digest) + "'";
}

struct Parts {
  std::string style = fmt::format("{}{}{}", report::page_style(), report::alert_page_style(), page_style());
  std::string headers = fmt::format(
      "Content-Security-Policy: default-src 'none'; script-src {}; style-src {}; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r\n"
      "X-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\nCache-Control: no-cache\r\n",
      hash_of(page_script()), hash_of(style));
};

}  // namespace

net::HttpAnswer page_for_people(std::string_view version, Visitor visitor) {
  static const Parts parts;
  static constexpr std::string_view place = "{version}";
  std::string page = fmt::format(
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>Varpulis</title>\n"
      "<link rel=\"icon\" href=\"data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Cpath d='M2 3l6 10 6-10' fill='none' stroke='%232f6fde' "
      "stroke-width='3'/%3E%3C/svg%3E\">\n<style>{}</style>\n</head>\n<body data-key=\"{}\">\n",
      parts.style, visitor == Visitor::unknown ? "needed" : visitor == Visitor::signed_in ? "session" : "none");
  page += page_body;
  page.replace(page.find(place), place.size(), escaped(version));
  page += fmt::format("<script>{}</script>\n</body>\n</html>\n", page_script());
  return {.status = 200, .body = std::move(page), .headers = parts.headers, .content_type = "text/html; charset=utf-8"};
}

}  // namespace varpulis::server

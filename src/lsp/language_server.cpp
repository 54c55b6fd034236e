#include "lsp/language_server.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "data/json_tree.h"
#include "lsp/features.h"
#include "lsp/findings.h"
#include "lsp/test_findings.h"
#include "sql/translate.h"

namespace varpulis::lsp {
namespace {

// Of JSON-RPC and the protocol.
constexpr int parse_error = -32700, invalid_request = -32600, method_not_found = -32601, invalid_params = -32602, request_failed = -32803;

std::string uri_in(const Json& parameters) { return parameters.at("textDocument").at("uri").get<std::string>(); }
std::int64_t version_in(const Json& parameters) { return parameters.at("textDocument").value("version", std::int64_t{0}); }
Position place_in(const Json& parameters) { return position_of(parameters.at("position")); }

}  // namespace

/// A request about one open file.
struct LanguageServer::Method {
  std::string_view name;
  Result<Json> (*run)(LanguageServer& server, const ProgramView& program, const Json& parameters);

  /// Apart from quick fixes, all requests need the tokens of VPL.
  Result<Json> respond(LanguageServer& server, const ProgramView& program, const Json& parameters) const {
    if (!sql::is_sql(program.document.text()) || name.ends_with("/codeAction")) return run(server, program, parameters);
    if (!name.ends_with("/formatting") && !name.ends_with("/rename")) return Json();
    return Error(ErrorCode::unsupported, "formatting and renaming do not support SQL. Hint: edit the query by hand");
  }
};

const std::vector<LanguageServer::Method>& LanguageServer::methods() {
  using Server = LanguageServer;
  static const std::vector<Method> all = {
      {"textDocument/codeAction", [](Server&, const ProgramView& program, const Json& with) -> Result<Json> { return code_actions(program, range_of(with.at("range"))); }},
      {"textDocument/codeLens", [](Server& server, const ProgramView& program, const Json&) -> Result<Json> { return code_lenses(program, server.host_); }},
      {"textDocument/completion", [](Server& server, const ProgramView& program, const Json& with) -> Result<Json> { return completion(server.workspace_, program.uri, place_in(with)); }},
      {"textDocument/definition", [](Server&, const ProgramView& program, const Json& with) -> Result<Json> { return definition(program, place_in(with)); }},
      {"textDocument/documentHighlight", [](Server&, const ProgramView& program, const Json& with) -> Result<Json> { return highlights(program, place_in(with)); }},
      {"textDocument/documentSymbol", [](Server&, const ProgramView& program, const Json&) -> Result<Json> { return document_symbols(program); }},
      {"textDocument/foldingRange", [](Server&, const ProgramView& program, const Json&) -> Result<Json> { return folding_ranges(program); }},
      {"textDocument/formatting", [](Server& server, const ProgramView& program, const Json&) -> Result<Json> { return formatting(program, server.host_.catalog); }},
      {"textDocument/hover", [](Server& server, const ProgramView& program, const Json& with) -> Result<Json> { return hover(program, server.host_.catalog, place_in(with)); }},
      {"textDocument/inlayHint", [](Server& server, const ProgramView& program, const Json& with) -> Result<Json> { return inlay_hints(program, server.workspace_.results(program.uri), range_of(with.at("range"))); }},
      {"textDocument/prepareRename", [](Server&, const ProgramView& program, const Json& with) -> Result<Json> { return prepare_rename(program, place_in(with)); }},
      {"textDocument/references",
       [](Server&, const ProgramView& program, const Json& with) -> Result<Json> {
         return references(program, place_in(with), with.contains("context") && with["context"].value("includeDeclaration", true));
       }},
      {"textDocument/rename", [](Server&, const ProgramView& program, const Json& with) -> Result<Json> { return rename(program, place_in(with), with.at("newName").get<std::string>()); }},
      {"textDocument/semanticTokens/full", [](Server&, const ProgramView& program, const Json&) -> Result<Json> { return semantic_tokens(program); }},
      {"textDocument/signatureHelp", [](Server& server, const ProgramView& program, const Json& with) -> Result<Json> { return signature_help(program, server.host_.catalog, place_in(with)); }},
  };
  return all;
}

Json LanguageServer::initialize(const Json& parameters) {
  static const Json::json_pointer refresh("/capabilities/workspace/inlayHint/refreshSupport");
  may_refresh_hints_ = parameters.contains(refresh) && parameters[refresh] == true;
  if (const Json root = parameters.value("rootUri", Json()); root.is_string()) root_ = path_of(root.get<std::string>());
  constexpr int incremental = 2;
  return {{"serverInfo", {{"name", "varpulis-lsp"}, {"version", version_}}},
          {"capabilities",
           {{"positionEncoding", "utf-16"},
            {"textDocumentSync", {{"openClose", true}, {"change", incremental}, {"save", true}}},
            {"codeActionProvider", {{"codeActionKinds", {"quickfix", "source.fixAll"}}}},
            {"codeLensProvider", Json::object()},
            {"completionProvider", {{"triggerCharacters", {".", "@", "("}}}},
            {"definitionProvider", true},
            {"documentFormattingProvider", true},
            {"documentHighlightProvider", true},
            {"documentSymbolProvider", true},
            {"executeCommandProvider",
             {{"commands",
               {"varpulis.explain", "varpulis.run", "varpulis.whynot", "varpulis.coverage", "varpulis.mutate"}}}},
            {"foldingRangeProvider", true},
            {"hoverProvider", true},
            {"inlayHintProvider", true},
            {"referencesProvider", true},
            {"renameProvider", {{"prepareProvider", true}}},
            {"semanticTokensProvider", {{"legend", semantic_legend()}, {"full", true}}},
            {"signatureHelpProvider", {{"triggerCharacters", {"(", ","}}}}}}};
}

void LanguageServer::change(const Json& parameters) {
  const std::string uri = uri_in(parameters);
  for (const Json& each : parameters.at("contentChanges")) {
    Document* document = workspace_.edit(uri, version_in(parameters));
    if (document == nullptr) return;
    if (each.contains("range")) document->replace(range_of(each["range"]), each.at("text").get<std::string>());
    else document->replace(each.at("text").get<std::string>());
    keep_limits(uri);
  }
}

void LanguageServer::keep_limits(const std::string& uri) {
  const bool is_one_too_many = workspace_.size() > host_.documents_max;
  if (!is_one_too_many && workspace_.document(uri)->text().size() <= host_.document_bytes_max) return;
  workspace_.close(uri);
  const std::string why =
      is_one_too_many
          ? fmt::format("the limit of {} open documents is reached. Hint: close another document, then reopen this one",
                        host_.documents_max)
          : fmt::format("the document exceeds the limit of {} bytes. Hint: split it into smaller files",
                        host_.document_bytes_max);
  constexpr int error = 1;
  send_({{"jsonrpc", "2.0"},
         {"method", "window/showMessage"},
         {"params", {{"type", error}, {"message", fmt::format("cannot analyze {}: {}", uri, why)}}}});
}

/// Tests are looked for in all that the editor has open, or else in the folder of the program.
Result<Json> LanguageServer::show_test_findings(const std::string& uri, const std::string& option) {
  const ProgramView* program = workspace_.program(uri);
  if (program == nullptr)
    return Error(ErrorCode::not_found, fmt::format("{} is not open. Hint: open the file in the editor first", uri));
  const bool is_in_root = !root_.empty() && program->path.starts_with(root_.ends_with('/') ? root_ : root_ + "/");
  const std::string folder = is_in_root ? root_ : program->path.substr(0, program->path.rfind('/') + 1);
  VARPULIS_TRY(TestFindings findings, ask_tests(*program, host_, folder, option));
  Json summary = findings.summary;
  workspace_.keep(uri, std::move(findings));
  return summary;
}

/// `varpulis.explain`, `.run` and `.whynot` with the address of a program, the name of a stream, and a file of events.
Result<Json> LanguageServer::execute(const Json& parameters) {
  const std::string command = parameters.at("command").get<std::string>();
  const Json arguments = parameters.value("arguments", Json::array());
  const auto argument = [&](std::size_t place) { return place < arguments.size() && arguments[place].is_string() ? arguments[place].get<std::string>() : std::string(); };
  if (host_.run == nullptr || argument(0).empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("missing argument: {} requires the URI of a program", command));
  const std::string path = path_of(argument(0)), stream = argument(1), events = path_of(argument(2));
  if (command == "varpulis.explain") return Json(host_.run({"explain", path}));
  if (command == "varpulis.coverage") return show_test_findings(argument(0), "--coverage");
  if (command == "varpulis.mutate") return show_test_findings(argument(0), "--mutate");
  if (events.empty())
    return Error(ErrorCode::invalid_argument, fmt::format("missing argument: {} requires an event file", command));
  if (command == "varpulis.run") {
    workspace_.keep(argument(0), sample_results(host_.run({"simulate", "--immediate", "--json", "--program", path, "--events", events})));
    // The answer to this has no meaning for us.
    if (may_refresh_hints_) send_({{"jsonrpc", "2.0"}, {"id", "hints"}, {"method", "workspace/inlayHint/refresh"}});
    return Json(host_.run({"simulate", "--program", path, "--events", events}));
  }
  if (command == "varpulis.whynot") return Json(host_.run({"whynot", path, "--rule", stream, "--events", events}));
  return Error(
      ErrorCode::not_found,
      fmt::format("unknown command {}. Hint: update the editor extension and Varpulis to the same release", command));
}

void LanguageServer::answer(const Json& id, Result<Json> result) {
  if (!result) return refuse(id, request_failed, result.error().message());
  send_({{"jsonrpc", "2.0"}, {"id", id}, {"result", std::move(*result)}});
}

void LanguageServer::refuse(const Json& id, int code, std::string_view message) { send_({{"jsonrpc", "2.0"}, {"id", id}, {"error", {{"code", code}, {"message", message}}}}); }

void LanguageServer::take(std::string_view text) {
  const Json message = data::json_tree(text);
  if (message.is_discarded()) return refuse(nullptr, parse_error, "the message is not valid JSON");
  if (!message.is_object() || !message.contains("method") || !message["method"].is_string()) {
    if (message.is_object() && message.contains("id") && !message.contains("result") && !message.contains("error"))
      refuse(message["id"], invalid_request, "invalid request: `method` is missing or not a string");
    return;
  }
  const std::string method = message["method"].get<std::string>();
  const bool is_request = message.contains("id");
  const Json id = message.value("id", Json());
  const Json parameters = message.value("params", Json::object());
  try {  // the JSON library throws where a member is missing or of another kind
    if (method == "exit") {
      ended_ = has_shut_down_ ? 0 : 1;
    } else if (is_request && has_shut_down_) {
      refuse(id, invalid_request, "the server has been shut down. Hint: restart the language server");
    } else if (method == "initialize") {
      answer(id, initialize(parameters));
    } else if (method == "shutdown") {
      has_shut_down_ = true;
      answer(id, Json());
    } else if (method == "textDocument/didOpen") {
      workspace_.open(uri_in(parameters), parameters.at("textDocument").at("text").get<std::string>(), version_in(parameters));
      keep_limits(uri_in(parameters));
    } else if (method == "textDocument/didChange") {
      change(parameters);
    } else if (method == "textDocument/didClose") {
      const std::string uri = uri_in(parameters);
      workspace_.close(uri);
      send_({{"jsonrpc", "2.0"}, {"method", "textDocument/publishDiagnostics"}, {"params", {{"uri", uri}, {"diagnostics", Json::array()}}}});
    } else if (method == "workspace/executeCommand") {
      Result<Json> done = execute(parameters);
      // Editors show it, whatever they do with the answer.
      if (done) send_({{"jsonrpc", "2.0"}, {"method", "window/showMessage"}, {"params", {{"type", 3}, {"message", *done}}}});
      answer(id, std::move(done));
    } else if (is_request) {
      const auto known = std::ranges::find(methods(), method, &Method::name);
      if (known == methods().end())
        return refuse(
            id, method_not_found,
            fmt::format("unsupported method {}. Hint: use only the capabilities that `initialize` announces", method));
      const ProgramView* program = workspace_.program(uri_in(parameters));
      answer(id, program == nullptr ? Result<Json>(Json()) : known->respond(*this, *program, parameters));
    }
  } catch (const Json::exception& wrong) {
    if (is_request) refuse(id, invalid_params, fmt::format("{}: {}", method, wrong.what()));
  }
}

void LanguageServer::tell_findings() {
  for (const std::string& uri : workspace_.take_changed()) {
    const ProgramView* program = workspace_.program(uri);
    if (program == nullptr) continue;
    Json diagnostics = diagnostics_of(*program);
    add_diagnostics(workspace_.test_findings(uri), diagnostics);
    send_({{"jsonrpc", "2.0"},
           {"method", "textDocument/publishDiagnostics"},
           {"params", {{"uri", uri}, {"version", workspace_.version(uri)}, {"diagnostics", std::move(diagnostics)}}}});
  }
}

}  // namespace varpulis::lsp

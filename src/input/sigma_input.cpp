#include "input/sigma_input.h"

#include "formats/shared/log/log_format.h"
#include "input/format_guess.h"

namespace varpulis::codec {

void use_sigma_type(DecodeOptions& options, Faults& faults) {
  if (options.is_event_type_explicit && options.event_type != sigma_event_type)
    faults.tell("sigma-type", fmt::format("--event-type {} has no effect, because Sigma rules read all records as {}",
                                          options.event_type, sigma_event_type));
  options.event_type = sigma_event_type;
  options.is_event_type_explicit = false;
  options.ignores_type_members = true;
}

const FormatDescriptor* detect_windows_export(std::string_view front, const FormatRegistry& formats,
                                              ExportSyntax syntax) {
  const FormatDescriptor* const format = formats.find("windows", FormatUse::file);
  if (format == nullptr) return nullptr;
  std::string ascii(without_leading(front, " \t\r\n"));  // the encoding is not known yet
  std::ranges::replace_if(ascii, [](char c) { return static_cast<unsigned char>(c) >= 0x80; }, '?');
  // The JSON decoder unwraps the other layouts record by record, which leaves the rest of a mixed file as it is.
  const DecodeOptions options{.detects_layouts = syntax == ExportSyntax::csv};
  const std::unique_ptr<LogFormat> parser = format->make_parser(options);
  ParserState state;
  for (std::string_view rest = ascii; !rest.empty();) {
    const Frame frame = parser->frame(rest, true, state);
    if (syntax == ExportSyntax::csv && !state.header) return nullptr;
    LogRecord record;
    record.header = state.header.get();
    if (frame.is_record && parser->read(rest.substr(0, frame.bytes), record) && record.find("EventID") != nullptr)
      return format;
    rest.remove_prefix(frame.bytes);
  }
  return nullptr;
}

}  // namespace varpulis::codec

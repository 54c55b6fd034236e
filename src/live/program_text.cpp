#include "live/program_text.h"

#include "codec/byte_source.h"
#include "input/plain_text.h"
#include "os/text_file.h"

namespace varpulis::live {

Result<std::string> read_program(const std::string& path) {
  VARPULIS_TRY(std::string bytes, os::read_file(path));
  VARPULIS_TRY(const codec::PlainText plain, codec::plain_text(codec::memory_source(std::move(bytes))));
  std::string text;
  char block[64 * 1024];
  for (;;) {
    VARPULIS_TRY(const std::size_t count, plain.source->read(block, sizeof block));
    if (count == 0) return text;
    text.append(block, count);
  }
}

Result<std::string> ProgramText::read_import(const std::string& path) const {
  if (!imports) return read_program(path);
  const auto found = imports->find(path);
  if (found == imports->end())
    return Error(ErrorCode::not_found,
                 "the imported file is not part of the recording. Hint: record again with a program that imports this "
                 "file, or copy its declarations into the program");
  return found->second;
}

ProgramText program_text_of(const ProgramFiles& version) {
  const std::vector<ProgramFiles::File>& files = version.files;
  auto imports = std::make_shared<std::map<std::string, std::string>>();
  for (std::size_t i = 1; i < files.size(); ++i) imports->emplace(files[i].name, files[i].text);
  return {.name = files.front().name, .text = files.front().text, .imports = std::move(imports), .input_ends = false};
}

}  // namespace varpulis::live

#include "server/json_cursor.h"

#include "codec/input.h"

namespace varpulis::server {

void pad_for_cursor(std::string& text) {
  text += '\n';
  text.append(codec::Input::padding, '\0');
}

}  // namespace varpulis::server

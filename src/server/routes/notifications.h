#pragma once
#include "server/route.h"

namespace varpulis::server {

Handler test_notification;

}  // namespace varpulis::server

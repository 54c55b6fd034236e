#include "library/builtin_catalog.h"

#include "connect/register.h"
#include "formats/register.h"
#include "functions/register.h"
#include "ops/register.h"
#include "os/platform.h"

namespace varpulis {

catalog::Catalog builtin_catalog() {
  os::locate_time_zones();
  catalog::Catalog catalog;
  functions::register_functions(catalog);
  functions::register_aggregates(catalog);
  ops::register_operators(catalog);
  formats::register_formats(catalog);
  connect::register_connectors(catalog);
  return catalog;
}

const codec::FormatRegistry& builtin_formats() {
  static const codec::FormatRegistry registry = [] {
    catalog::Catalog catalog;
    formats::register_formats(catalog);
    return catalog.formats();
  }();
  return registry;
}

}  // namespace varpulis

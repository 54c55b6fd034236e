// Replaces the mathematical functions of mingw-w64 with those of the Universal C Runtime, which is part of Windows 10.
// mingw-w64 10 rounds sqrt and fma incorrectly, loses two digits in pow with an integer exponent, and loses up to all
// digits in sin, cos and tan near multiples of pi.
#include <cmath>

#include "base/assert.h"
#include "os/windows/sdk.h"

namespace {

/// `Replaced` gives each function an instantiation of its own, and so its own cached address.
template <typename Signature, Signature* Replaced>
Signature* from_ucrt(const char* name) {
  static const FARPROC address =
      ::GetProcAddress(::LoadLibraryExW(L"ucrtbase.dll", nullptr, LOAD_LIBRARY_SEARCH_SYSTEM32), name);
  VARPULIS_ASSERT(address != nullptr);
  return reinterpret_cast<Signature*>(reinterpret_cast<void (*)()>(address));
}

}  // namespace

extern "C" {
double sqrt(double x) { return from_ucrt<double(double), ::sqrt>("sqrt")(x); }
double exp(double x) { return from_ucrt<double(double), ::exp>("exp")(x); }
double log(double x) { return from_ucrt<double(double), ::log>("log")(x); }
double log10(double x) { return from_ucrt<double(double), ::log10>("log10")(x); }
double sin(double x) { return from_ucrt<double(double), ::sin>("sin")(x); }
double cos(double x) { return from_ucrt<double(double), ::cos>("cos")(x); }
double tan(double x) { return from_ucrt<double(double), ::tan>("tan")(x); }
double asin(double x) { return from_ucrt<double(double), ::asin>("asin")(x); }
double acos(double x) { return from_ucrt<double(double), ::acos>("acos")(x); }
double atan(double x) { return from_ucrt<double(double), ::atan>("atan")(x); }
double atan2(double y, double x) { return from_ucrt<double(double, double), ::atan2>("atan2")(y, x); }
double pow(double x, double y) { return from_ucrt<double(double, double), ::pow>("pow")(x, y); }
double fma(double x, double y, double z) { return from_ucrt<double(double, double, double), ::fma>("fma")(x, y, z); }
}

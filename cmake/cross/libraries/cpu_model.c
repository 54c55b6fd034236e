// The variable that __builtin_cpu_supports reads, which Zig's runtime lacks. Features that are not set here count as absent.
#include <cpuid.h>

struct {
  unsigned vendor, type, subtype, features;
} __cpu_model;

// Bit positions, which GCC and Clang share.
enum { popcnt = 2, sse4_2 = 8, avx2 = 10, bmi = 16, bmi2 = 17, pclmul = 19 };

static void set_feature(int position, unsigned is_present) {
  if (is_present) __cpu_model.features |= 1U << position;
}

static int system_saves_avx_registers(void) {
  unsigned low, high;
  __asm__ volatile("xgetbv" : "=a"(low), "=d"(high) : "c"(0));
  return (low & 6) == 6;
}

__attribute__((constructor)) static void detect_features(void) {
  unsigned a, b, c, d;
  if (!__get_cpuid(1, &a, &b, &c, &d)) return;
  set_feature(popcnt, c & bit_POPCNT);
  set_feature(sse4_2, c & bit_SSE4_2);
  set_feature(pclmul, c & bit_PCLMUL);
  const int has_avx = (c & bit_AVX) && (c & bit_OSXSAVE) && system_saves_avx_registers();
  if (!__get_cpuid_count(7, 0, &a, &b, &c, &d)) return;
  set_feature(avx2, has_avx && (b & bit_AVX2));
  set_feature(bmi, b & bit_BMI);
  set_feature(bmi2, b & bit_BMI2);
}

varpulis_library(whynot DEPS engine codec sql TEST_DEPS ops functions input APART investigate.cpp render_json.cpp render_text.cpp)

# Writes the bytes of the file LIBRARY into the C++ file SOURCE.
file(READ ${LIBRARY} bytes HEX)
string(REGEX REPLACE "(..)" "\\\\x\\1" bytes ${bytes})
file(WRITE ${SOURCE} "#include \"programs/stores/private_server.h\"

std::string_view scrutineer::stores::clock_library() {
  using namespace std::string_view_literals;
  return \"${bytes}\"sv;
}
")

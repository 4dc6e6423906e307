// The part of the interpreter that is written in Lua. The build writes it into sources, so that the
// program needs no file beside it.
#pragma once

#include <string_view>

namespace scrutineer::script {

/// The prelude (values.lua, parts.lua and so on, in one text) as Lua has compiled it.
[[nodiscard]] std::string_view prelude();

/// What a file may use, as a definition file of the Lua language server: functions.lua.
[[nodiscard]] std::string_view functions();

}  // namespace scrutineer::script

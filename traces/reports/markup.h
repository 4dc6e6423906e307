// The escapers are in traces/text/escaping.h.
#pragma once

#include "traces/text/escaping.h"

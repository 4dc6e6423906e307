// `printable` is in the lowest layer, because the reader of protocol files needs it too.
#pragma once

#include "model/printable.h"

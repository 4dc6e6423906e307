#include "traces/packed/check_of_width.h"

namespace scrutineer {

template Outcome<kit::ReadableModel> run_of_width<8>(const PackedCheck&, const CheckOptions&);
template Outcome<kit::ReadableModel> run_of_width<16>(const PackedCheck&, const CheckOptions&);

}  // namespace scrutineer

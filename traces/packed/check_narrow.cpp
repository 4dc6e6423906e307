#include "traces/packed/check_of_width.h"

namespace scrutineer {

template Outcome<kit::ReadableModel> run_of_width<2>(const PackedCheck&, const CheckOptions&);
template Outcome<kit::ReadableModel> run_of_width<4>(const PackedCheck&, const CheckOptions&);

}  // namespace scrutineer

// `scrutineer check --estimate`: what a check would take, instead of the check.
//
// The search itself runs for five seconds, and searches with smaller bounds for up to five more. If
// it comes to its end meanwhile, the numbers are exact. They say nothing about the properties.
#pragma once

#include "checks/report/text.h"
#include "checks/subject/options.h"
#include "cli/options/arguments.h"
#include "cli/system/streams.h"
#include "properties/property_choice.h"

namespace scrutineer::cli {

/// Throws UsageError for what cannot go together with an estimate.
void require_estimable(const CheckArguments& arguments, const PropertyChoice& properties);

/// `options`: those of the check, with its limits. Returns the exit status: incomplete if it is too
/// early to say.
int print_estimate(const CheckArguments& arguments, const Check& check, CheckOptions options,
                   const Streams& streams);

}  // namespace scrutineer::cli

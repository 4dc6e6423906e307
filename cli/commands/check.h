// `scrutineer check`.
#pragma once

#include "checks/report/text.h"
#include "cli/options/arguments.h"
#include "cli/system/signals.h"
#include "cli/system/streams.h"
#include "explorer/checkpoint/checkpoint.h"
#include "properties/property_choice.h"

namespace scrutineer::cli {

/// Runs the check and reports it; returns the exit status. Throws UsageError,
/// ConfigurationError, OutputError, and what a fault of the program throws.
int run_check(const CheckArguments& arguments, const Streams& streams);

/// Throws UsageError or OutputError for places that results cannot be written to, and forms
/// that they cannot have, before a search that they are meant for.
void require_places(const CheckArguments& arguments, const Check& check, const Streams& streams);

/// Carries out a check whose subject is known, with the arguments that say how: limits, files,
/// progress. With a checkpoint (null for none) it goes on from there, if it holds a search, and
/// writes to it. Returns the exit status.
int carry_out_check(const CheckArguments& arguments, Check check, Checkpoint* checkpoint,
                    const SignalWatch& signals, const Streams& streams);

}  // namespace scrutineer::cli

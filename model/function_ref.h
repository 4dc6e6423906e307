// A function that is lent for the time of a call.
//
// Whoever takes one is compiled once, not for each caller's lambda. Unlike std::function it copies
// nothing and allocates nothing. It is std::function_ref of C++26 (P0792), and goes when that
// comes.
#pragma once

#include <concepts>
#include <memory>
#include <utility>

namespace scrutineer {

template <class Signature>
class FunctionRef;

/// It must not outlive the function: it is for parameters, not for variables.
template <class Result, class... Args>
class FunctionRef<Result(Args...)> {
 public:
  template <std::invocable<Args...> F>
  // NOLINTNEXTLINE(google-explicit-constructor): a lambda is given where one is asked for
  FunctionRef(const F& function)
      : function_(std::addressof(function)), call_([](const void* f, Args... args) -> Result {
          return (*static_cast<const F*>(f))(std::forward<Args>(args)...);
        }) {}

  Result operator()(Args... args) const { return call_(function_, std::forward<Args>(args)...); }

 private:
  const void* function_;
  Result (*call_)(const void*, Args...);
};

}  // namespace scrutineer

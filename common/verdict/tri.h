#pragma once
#include <concepts>
#include <optional>

// Yes, no, or unknown. It does not convert to bool, so each caller must decide what unknown means, and "not known to
// fail" cannot be mistaken for "up".
//
//   Tri can = Both(quorum, Either(follows, restores));
//   if (can.IsYes()) ...   // proven
//   if (!can.IsNo()) ...   // not refuted
class Tri {
 public:
  constexpr Tri() = default;  // unknown
  template <std::same_as<bool> B>
  constexpr Tri(B known) : known_(true), yes_(known) {}  // Rejects types that merely convert to bool.
  constexpr explicit Tri(std::optional<bool> value) : known_(value.has_value()), yes_(value.value_or(false)) {}

  constexpr bool IsYes() const { return known_ && yes_; }
  constexpr bool IsNo() const { return known_ && !yes_; }
  constexpr bool IsUnknown() const { return !known_; }
  constexpr bool operator==(const Tri&) const = default;

 private:
  bool known_ = false, yes_ = false;
};

// The conjunction is no if either operand is no, and yes only if both are yes.
constexpr Tri Both(Tri a, Tri b) {
  if (a.IsNo() || b.IsNo()) return false;
  return a.IsYes() && b.IsYes() ? Tri(true) : Tri();
}
constexpr Tri Either(Tri a, Tri b) {
  if (a.IsYes() || b.IsYes()) return true;
  return a.IsNo() && b.IsNo() ? Tri(false) : Tri();
}

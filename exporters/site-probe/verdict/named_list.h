#pragma once
#include <map>
#include <string>
#include <utility>
#include <vector>

// The trackers of the configured sites, checks or resolvers, in the order of the configuration and indexed by name.
template <class Tracker>
class NamedList {
 public:
  // A tracker may own its history, so the list can only be moved.
  NamedList() = default;
  NamedList(NamedList&&) = default;
  NamedList& operator=(NamedList&&) = default;

  // Adopts a new configuration. A tracker whose name remains keeps its state, and `make` creates the others.
  template <class Options, class Make>
  void Reconcile(const std::vector<Options>& configured, Make make) {
    NamedList next;
    for (const Options& options : configured) {
      Tracker* known = Find(options.name);
      next.index_.emplace(options.name, next.trackers_.size());
      next.trackers_.push_back(known != nullptr ? std::move(*known) : make(options));
    }
    *this = std::move(next);
  }

  const Tracker* Find(const std::string& name) const {
    const auto found = index_.find(name);
    return found == index_.end() ? nullptr : &trackers_[found->second];
  }
  Tracker* Find(const std::string& name) { return const_cast<Tracker*>(std::as_const(*this).Find(name)); }

  auto begin() const { return trackers_.begin(); }
  auto end() const { return trackers_.end(); }
  auto begin() { return trackers_.begin(); }
  auto end() { return trackers_.end(); }

 private:
  std::vector<Tracker> trackers_;
  std::map<std::string, std::size_t> index_;
};

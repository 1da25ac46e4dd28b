#pragma once
#include <map>
#include <string>
#include <vector>

#include "common/metric.h"
#include "exporters/postgres-ha/verdict/diagnosis/snapshot.h"

template <class Key>
double CountOf(const std::map<Key, double>& counts, const Key& key) {
  auto found = counts.find(key);
  return found == counts.end() ? 0 : found->second;
}

// The parts of ShowMetrics(). Each is in its own show_*.cc, with the definitions of its metrics.

void ShowLag(const ClusterSnapshot& snapshot, Samples& out);
void ShowFailovers(const ClusterSnapshot& snapshot, Samples& out);
void ShowPatroni(const ClusterSnapshot& cluster, Samples& out);
void ShowCanaries(const ClusterSnapshot& cluster, Samples& out);
void ShowClients(const ClusterSnapshot& cluster, Samples& out);
void ShowEtcd(const std::string& cluster, const std::string& site, const EtcdHealth& etcd, Samples& out);
void ShowHaproxies(const std::string& cluster, const std::vector<HaproxyStatus>& haproxies, const Now& now,
                   Samples& out);
// `members` holds the labels of all members.
void ShowRoutes(const DataSetOptions& options, const RoutesStatus& routes, const std::vector<std::string>& members,
                const Now& now, Samples& out);
// Alert rules take their thresholds from these, so that they carry no numbers of their own.
void ShowObjectives(const ClusterSnapshot& cluster, Samples& out);

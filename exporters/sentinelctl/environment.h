#pragma once
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "exporters/sentinelctl/series.h"

// One Prometheus may hold services of the same name, such as production and staging. As in the alert rules, the kept
// labels distinguish them. Other labels distinguish observers of one service.

namespace sentinelctl {

using LabelNames = std::set<std::string>;
inline const LabelNames kDefaultKeptLabels = {"namespace", "env", "environment", "team"};

// Returns all kept labels. One that the series lacks is empty, which in a matcher means "absent".
Labels EnvironmentOf(const Series& series, const LabelNames& kept);

// Returns "env=prod, namespace=shop", without the empty labels. If all are empty, it says so.
std::string EnvironmentText(const Labels& environment);

// Lists the monitored services and backups with their environments.
std::string InventoryQuery(const LabelNames& kept);

// Returns the environments that must be evaluated separately. If no name occurs in two of them, the result is one empty
// selector, because a deployment may well have its database and its cache in different namespaces.
std::vector<Labels> SeparateEnvironments(const std::vector<Series>& inventory, const LabelNames& kept);

// Returns `a="b",c="d"`.
std::string Matchers(const Labels& labels);

// Returns the matchers for the series of the exporter that has these labels.
inline std::string ExporterMatchers(const Labels& labels) {
  return Matchers({{"job", LabelOf(labels, "job")}, {"instance", LabelOf(labels, "instance")}});
}

// Adds matchers to every selector in one of sentinelctl's own queries. It recognizes the suite's metric names by their
// prefixes, so it does not suit arbitrary PromQL. The matchers `of_exporters` are added too, except to the series of
// rules.
std::string RestrictQuery(std::string_view query, const Labels& selector, const std::string& of_exporters = "");

// An alert on a check with kept labels of its own belongs to its exporter's environment, as the check's series do.
// These two functions make it look like any other alert of that environment.

// Like RestrictQuery(), but a query of ALERTS also returns all such alerts.
std::string RestrictQueryExceptCheckAlerts(std::string_view query, Labels selector, const std::string& of_exporters);
// Gives such alerts their exporter's labels, and drops them if they then do not match `selector`.
std::vector<Series> RestrictCheckAlerts(std::vector<Series> all, const Labels& selector);

}  // namespace sentinelctl

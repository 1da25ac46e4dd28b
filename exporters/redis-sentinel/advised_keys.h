#pragma once
#include <string>
#include <string_view>
#include <vector>

// The keys that pages, alerts and runbooks tell users to set. Where variables name the servers, each has a variable.
std::vector<std::string_view> RedisAdvisedKeys();

// Returns the configuration of one deployment with these entries, and with those keys other than `masters`.
std::string WithAdvisedKeys(std::vector<std::string> deployment);
std::string GivenMasters();

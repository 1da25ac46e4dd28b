#pragma once
#include <set>
#include <string>

#include "exporters/postgres-ha/verdict/members/members.h"

// Finds the member behind a HAProxy server, or returns members.end(). The address may be hidden, translated, or that of
// a pooler, so the match is by address, else by name, else by a part of either ("postgresql_10.0.0.1_5432"). Of two
// equal matches, the one on HAProxy's own site wins.
Members::const_iterator MemberOf(const HaproxyServer& server, const std::string& site, const Members& members);

// Maps the status of a server to up, going_down ("UP 2/3"), down, going_up ("DOWN 1/2"), maint, drain, nolb or
// no_check. Any other status yields an empty string.
std::string_view HaproxyStateOf(std::string_view status);

// Whether an operator has taken the server out of its proxy.
bool IsDisabled(const HaproxyServer& server);

// Recognises write proxies by their effect: their only available server is the leader, while a standby in them is
// healthy. The result is empty if HAProxy has a proxy called `configured`, or if the user has chosen that name.
std::set<std::string> RecogniseWriteProxies(const std::string& configured, const HaproxyLook& look,
                                            const std::string& site, const Members& members, Instant now);

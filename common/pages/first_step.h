#pragma once
#include <string_view>
#include <vector>

#include "common/verdict/report.h"

// Makes a card begin its advice as its runbook does.
//
// The section "Do now" of a runbook may begin with tables. A row has words that the card shows, and the first step for
// them. For any other words, the first step is item 1 of the list below. A card quotes only its first sentence.

// Adds the first step for the card's words, unless its advice already begins with a first step of this Markdown text.
void AddFirstStep(std::string_view runbook, ReportCard& card);

// Does that for the card at the top of each report, with the runbook to which it links.
std::vector<Report> WithFirstSteps(std::vector<Report> reports);
